package dev.verdigris.node.transport;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.net.tls.CertificateFiles.Existing;
import dev.verdigris.net.tls.KeyFiles;
import dev.verdigris.net.tls.TlsFiles;
import dev.verdigris.net.tls.TlsIdentity;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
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
  private final List<TlsIdentity> used = new ArrayList<>();
  private final Instant now = Instant.now();
  private final CertificateAuthority authority = CertificateAuthority.create(now);
  @TempDir private Path folder;

  @BeforeEach
  void listen() {
    appender.start();
    logger.addAppender(appender);
    logger.setLevel(Level.INFO);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(appender);
    logger.setLevel(null);
  }

  @Test
  void renewedCertificatesAreTakenUpOnceBothFilesAreThere() throws Exception {
    write(FileTime.from(now));
    byte[] formerKey = Files.readAllBytes(folder.resolve("key"));
    Certificates certificates = certificates();
    certificates.look();

    write(FileTime.from(now.plusSeconds(60)));
    byte[] newKey = Files.readAllBytes(folder.resolve("key"));
    Files.write(folder.resolve("key"), formerKey);
    certificates.look();
    assertThat(used).isEmpty();
    certificates.look();
    assertThat(used).isEmpty();
    assertThat(lines)
        .singleElement()
        .asString()
        .contains("keeping the previous ones")
        .contains("is not the key of the certificate");

    Files.write(folder.resolve("key"), newKey);
    Files.setLastModifiedTime(folder.resolve("key"), FileTime.from(now.plusSeconds(120)));
    certificates.look();
    certificates.look();
    certificates.look();
    assertThat(used).singleElement().isEqualTo(Certificates.read(files()));
  }

  @Test
  void membersBeginAndEndToCheckEachOtherAsConfiguredAnew() throws Exception {
    write(FileTime.from(now));
    var checking = new TlsFiles(own(), folder.resolve("ca"), List.of(), false, null);
    authority.credentials().save(folder.resolve("ca"), folder.resolve("ca-key"), Existing.REPLACE);
    Certificates certificates = certificates();
    certificates.use(checking);
    certificates.use(null);
    assertThat(used).extracting(TlsIdentity::authenticatesPeers).containsExactly(true, false);
    assertThat(lines).last().asString().startsWith("WARN peers are not authenticated");
  }

  private void write(FileTime changed) throws Exception {
    authority
        .issueServer(List.of(InetAddress.getLoopbackAddress()), List.of(), now)
        .save(folder.resolve("cert"), folder.resolve("key"), Existing.REPLACE);
    Files.setLastModifiedTime(folder.resolve("cert"), changed);
    Files.setLastModifiedTime(folder.resolve("key"), changed);
  }

  private KeyFiles own() {
    return new KeyFiles(folder.resolve("cert"), folder.resolve("key"));
  }

  private TlsFiles files() {
    return new TlsFiles(own(), null, List.of(), true, null);
  }

  private Certificates certificates() throws Exception {
    return new Certificates(
        files(),
        Certificates.read(files()),
        InetAddress.getLoopbackAddress(),
        used::add,
        () -> now);
  }
}
