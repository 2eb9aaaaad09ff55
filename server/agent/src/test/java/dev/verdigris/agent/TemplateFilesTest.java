package dev.verdigris.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.verdigris.access.TokenHash;
import dev.verdigris.client.AdminClient;
import dev.verdigris.client.Statement;
import dev.verdigris.client.VerdigrisClient;
import dev.verdigris.config.Config;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the templates in the configuration of a node whose API requires a token.
class TemplateFilesTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @TempDir private Path directory;
  private Path file;
  private Agent agent;
  private VerdigrisClient api;

  @BeforeEach
  void start() throws Exception {
    Files.writeString(
        directory.resolve("t.sql"), "CREATE TABLE apps (name TEXT NOT NULL PRIMARY KEY);");
    Files.writeString(
        directory.resolve("count.rhai"),
        "<%= sql(\"SELECT count(*) AS n FROM apps\")[0].n %> apps");
    Files.writeString(directory.resolve("broken.rhai"), "<% for");
    file = directory.resolve("node.toml");
    configure("count", "broken");
    agent = Agent.start(Config.load(file, Map.of()));
    InetSocketAddress address = agent.apiAddresses().getFirst();
    api = new VerdigrisClient(URI.create("http://127.0.0.1:" + address.getPort()), "secret");
  }

  @AfterEach
  void stop() {
    agent.close();
  }

  private void configure(String... templates) throws IOException {
    var text =
        new StringBuilder(
            """
            db.path = "%1$s/t.db"
            db.schema_paths = ["%1$s/t.sql"]
            api.bind_addr = "127.0.0.1:0"
            gossip.bind_addr = "127.0.0.1:0"
            gossip.plaintext = true
            admin.uds_path = "%1$s/s"
            [[access.users]]
            name = "app"
            role = "write"
            tokens = ["%2$s"]
            """
                .formatted(directory, TokenHash.of("secret").text()));
    for (String name : templates) {
      text.append(
          """
          [[templates]]
          source = "%1$s/%2$s.rhai"
          target = "%1$s/%2$s.txt"
          """
              .formatted(directory, name));
    }
    Files.writeString(file, text);
  }

  private void awaitText(String name, String text) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(directory.resolve(name + ".txt")).hasContent(text));
  }

  private String status() {
    var received = new StringBuilder();
    try (AdminClient admin = AdminClient.connect(directory.resolve("s"))) {
      admin.ask(
          "{\"Templates\":\"Status\"}",
          new AdminClient.Replies() {
            @Override
            public void log(String message) {
              received.append(message);
            }

            @Override
            public void json(@Nullable Object value) {
              received.append(value);
            }
          });
    }
    return received.toString();
  }

  @Test
  void rendersTemplatesOnChangeAndReportsTheirStatus() {
    awaitText("count", "0 apps");
    api.transact(List.of(Statement.of("INSERT INTO apps VALUES ('web')")), null);
    awaitText("count", "1 apps");

    await()
        .atMost(TIMEOUT)
        .untilAsserted(() ->
            assertThat(status())
                .contains(
                    "state=current",
                    "written=2",
                    "bytes=6",
                    "state=failing",
                    "/broken.rhai:1:1: the tag is not closed"));
  }

  @Test
  void reloadReplacesConfiguredTemplates() throws IOException {
    awaitText("count", "0 apps");
    Files.writeString(directory.resolve("new.rhai"), "new");
    configure("new");

    agent.reload();

    awaitText("new", "new");
    assertThat(status()).contains("/new.rhai").doesNotContain("/count.rhai");
  }
}
