package dev.verdigris.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.cli.support.CliEnvironment;
import dev.verdigris.cli.support.Target;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `testing/runbooks/test_incidents.py` searches the bundle of a real node for secrets.
class BundleTest {
  @TempDir private Path directory;

  @Test
  void hungNodeDoesNotPreventTheBundle() throws Exception {
    Path socket = directory.resolve("admin.sock");
    var target =
        new Target(
            new CliEnvironment(directory.resolve("none"), directory, Map.of()),
            null,
            null,
            null,
            socket);
    try (var hung = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      hung.bind(UnixDomainSocketAddress.of(socket));

      assertThat(new Bundle(target, null, Duration.ofMillis(200)).write(directory.resolve("a.zip")))
          .containsPattern("status.json +missing: no response");
    }
  }

  @Test
  void logKeepsOnlyPhrasesSafeFieldsAndFrames() {
    String log =
        """
        2027-01-01T00:00:00Z INFO  cluster: member down name=a address=[::1]:1 reason=LEFT
        2027-01-01T00:00:00Z INFO  A: check status changed check=c output=SECRET name=SECRET
        2027-01-01T00:00:00Z WARN  A: this node's rows differ table=t key=SECRET
        2027-01-01T00:00:00Z WARN  A: cannot use 'SECRET'
        2027-01-01T00:00:00Z WARN  A: cannot reach https://host/SECRET
        2027-01-01T00:00:00Z ERROR A: a task failed reason=SECRET
          java.lang.IllegalStateException: SECRET
          SECRET
            at dev.verdigris.A.run(A.java:1)
        {"level":"WARN","loggerName":"B","message":"slow id=1 sql=SECRET","throwable":{"className":"a.E","message":"SECRET"}}
        {"message":"SECRET
        """;

    assertThat(Redaction.log(log))
        .doesNotContain("SECRET")
        .contains(
            "name=a address=[::1]:1 reason=LEFT\n",
            "check=c [omitted]",
            "rows differ table=t",
            "IllegalStateException\n",
            "A.run(A.java:1)",
            "B: slow id=1",
            "a.E");
  }
}
