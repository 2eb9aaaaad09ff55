package dev.verdigris.node.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.net.tls.CertificateFiles.Existing;
import dev.verdigris.net.tls.KeyFiles;
import dev.verdigris.net.tls.TlsFiles;
import dev.verdigris.net.tls.TlsIdentity;
import dev.verdigris.node.lifecycle.ReloadFailedException;
import dev.verdigris.node.lifecycle.Scheduler;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

@Isolated // a concurrent test could reconfigure logging and remove the appender
class CertificatesTest {
  private final Logger logger = (Logger) LoggerFactory.getLogger(Certificates.class.getName());
  private final List<String> lines = new ArrayList<>();
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          lines.add(event.getLevel() + " " + event.getFormattedMessage());
        }
      };
  private final List<TlsIdentity> reloaded = new CopyOnWriteArrayList<>();
  private final Scheduler scheduler = new Scheduler();
  private final Instant now = Instant.now();
  private final CertificateAuthority authority = CertificateAuthority.create(now);
  @TempDir private Path directory;

  @BeforeEach
  void attachAppender() {
    appender.start();
    logger.addAppender(appender);
    logger.setLevel(Level.INFO);
  }

  @AfterEach
  void detachAppender() {
    scheduler.close();
    logger.detachAppender(appender);
    logger.setLevel(null);
  }

  @Test
  @Tag("long")
  void loadsFilesThatWereMissingAtReconfigurationOnceTheyAppear() throws Exception {
    write(FileTime.from(now));
    try (Certificates certificates = certificates()) {
      Files.delete(directory.resolve("key"));
      assertThatThrownBy(certificates::reloadFiles)
          .isInstanceOf(ReloadFailedException.class)
          .hasMessageContaining("keeping the previous ones");
      assertThat(reloaded).isEmpty();

      write(FileTime.from(now.plusSeconds(60)));
      await().atMost(Duration.ofMinutes(1)).until(() -> !reloaded.isEmpty());
      assertThat(reloaded).singleElement().isEqualTo(Certificates.read(files()));
    }
  }

  @Test
  void reconfigurationEnablesAndDisablesPeerAuthentication() throws Exception {
    write(FileTime.from(now));
    var withCa = new TlsFiles(serverFiles(), directory.resolve("ca"), List.of(), false, null);
    authority
        .credentials()
        .save(directory.resolve("ca"), directory.resolve("ca-key"), Existing.REPLACE);
    Certificates certificates = certificates();
    certificates.reconfigure(withCa);
    certificates.reconfigure(null);
    assertThat(reloaded).extracting(TlsIdentity::authenticatesPeers).containsExactly(true, false);
    assertThat(lines).last().asString().startsWith("WARN peers are not authenticated");
  }

  private void write(FileTime changed) throws Exception {
    authority
        .issueServer(List.of(InetAddress.getLoopbackAddress()), List.of(), now)
        .save(directory.resolve("cert"), directory.resolve("key"), Existing.REPLACE);
    Files.setLastModifiedTime(directory.resolve("cert"), changed);
    Files.setLastModifiedTime(directory.resolve("key"), changed);
  }

  private KeyFiles serverFiles() {
    return new KeyFiles(directory.resolve("cert"), directory.resolve("key"));
  }

  private TlsFiles files() {
    return new TlsFiles(serverFiles(), null, List.of(), true, null);
  }

  private Certificates certificates() throws Exception {
    return new Certificates(
        scheduler,
        files(),
        Certificates.read(files()),
        InetAddress.getLoopbackAddress(),
        reloaded::add);
  }
}
