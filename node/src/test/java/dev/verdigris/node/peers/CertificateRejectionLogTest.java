package dev.verdigris.node.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.verdigris.net.QuicTransport;
import dev.verdigris.net.TransportConfig;
import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.net.tls.TlsIdentity;
import dev.verdigris.node.lifecycle.Scheduler;
import dev.verdigris.node.loop.Inbox;
import dev.verdigris.node.loop.InboxReader;
import dev.verdigris.node.transport.Certificates;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/// Tests the log output when nodes reject each other's certificates.
@Isolated // a concurrent test could reconfigure logging and remove the appender
class CertificateRejectionLogTest {
  private final Logger logger = (Logger) LoggerFactory.getLogger("dev.verdigris");
  private final Queue<String> lines = new ConcurrentLinkedQueue<>();
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          lines.add(event.getFormattedMessage());
        }
      };
  private final Instant now = Instant.now();
  private final CertificateAuthority authority = CertificateAuthority.create(now);

  @BeforeEach
  void attachAppender() {
    appender.start();
    logger.addAppender(appender);
  }

  @AfterEach
  void detachAppender() {
    logger.detachAppender(appender);
  }

  private TlsIdentity identity(CertificateAuthority issuer, String address) throws Exception {
    return new TlsIdentity(
        issuer.issueServer(List.of(InetAddress.getByName(address)), List.of(), now),
        List.of(issuer.credentials().certificate()),
        issuer.issueClient(now));
  }

  private static QuicTransport start(TlsIdentity identity) throws Exception {
    var anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    return QuicTransport.start(TransportConfig.at(anyPort), identity, new PeerLink(new Inbox()));
  }

  /// Connects one node to another, and waits until every expected string has been logged.
  private void assertConnectLogs(TlsIdentity from, TlsIdentity to, String... expected)
      throws Exception {
    try (var server = start(to);
        var client = start(from)) {
      client.sendUni(server.localAddress(), new byte[1]);
      await()
          .atMost(InboxReader.TIMEOUT)
          .untilAsserted(() ->
              assertThat(expected)
                  .allSatisfy(text -> assertThat(lines).anyMatch(line -> line.contains(text))));
    }
  }

  @Test
  @Tag("long")
  void bothSidesLogCertificateForWrongAddress() throws Exception {
    assertConnectLogs(
        identity(authority, "127.0.0.1"),
        identity(authority, "192.0.2.1"),
        "No subject alternative names matching IP address 127.0.0.1",
        "it stopped, or it rejected this node's certificate");
  }

  @Test
  void bothSidesLogClientCertificateFromUntrustedCa() throws Exception {
    var untrusted = identity(CertificateAuthority.create(now), "127.0.0.1");
    var trusted = identity(authority, "127.0.0.1");
    assertConnectLogs(
        new TlsIdentity(untrusted.server(), trusted.authorities(), untrusted.client()),
        trusted,
        "certificate-refused direction=inbound",
        "aborted the handshake: it rejected this node's certificate");
  }

  @Test
  void nodeLogsItsOwnWrongCertificateShortlyAfterTheStart() throws Exception {
    TlsIdentity wrong = identity(authority, "127.0.0.2");
    long startNanos = System.nanoTime();
    try (var scheduler = new Scheduler();
        var _ =
            new Certificates(scheduler, null, wrong, InetAddress.ofLiteral("127.0.0.1"), _ -> {})) {
      String expected = "will reject gossip.tls.cert_file: peers connect to 127.0.0.1";
      await()
          .atMost(InboxReader.TIMEOUT)
          .untilAsserted(() -> assertThat(lines).anyMatch(line -> line.contains(expected)));
      assertThat(Duration.ofNanos(System.nanoTime() - startNanos))
          .as("the check does not compete with the start")
          .isGreaterThanOrEqualTo(Duration.ofSeconds(3));
    }
  }

  @Test
  void logsMissingClientCertificate() throws Exception {
    assertConnectLogs(
        TlsIdentity.ephemeral(),
        identity(authority, "127.0.0.1"),
        "requires a client certificate; set gossip.tls.client");
  }
}
