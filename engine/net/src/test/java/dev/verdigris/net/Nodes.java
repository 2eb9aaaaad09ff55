package dev.verdigris.net;

import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.net.tls.TlsIdentity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/// The nodes of one test, on loopback, closed with it.
class Nodes implements AutoCloseable {
  static final CertificateAuthority AUTHORITY = newAuthority();
  static final TlsIdentity MUTUAL = mutual(AUTHORITY);

  /// As long as the busiest machine may need; where all is well that costs nothing.
  static final Duration SOON = Duration.ofSeconds(60);

  /// Gives nobody up before the test does.
  static final TransportTimes PATIENT = patient(SOON, Duration.ofSeconds(2));

  private final List<QuicTransport> started = new ArrayList<>();

  static ConditionFactory await() {
    return Awaitility.await().atMost(SOON);
  }

  static InetSocketAddress anyPort() {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  }

  static CertificateAuthority newAuthority() {
    return CertificateAuthority.create(Instant.now());
  }

  static TlsIdentity mutual(CertificateAuthority authority) {
    var now = Instant.now();
    return new TlsIdentity(
        authority.issueServer(List.of(InetAddress.getLoopbackAddress()), List.of(), now),
        List.of(authority.credentials().certificate()),
        authority.issueClient(now));
  }

  static TransportTimes patient(Duration connect, Duration drain) {
    return new TransportTimes(
        connect,
        SOON.multipliedBy(3),
        SOON.multipliedBy(2),
        Duration.ofSeconds(1),
        Duration.ofMinutes(10),
        Duration.ofSeconds(5),
        Duration.ofSeconds(8),
        drain);
  }

  /// Timeouts short enough to wait for.
  static TransportConfig config(InetSocketAddress bind) {
    return TransportConfig.at(bind)
        .withTimes(
            new TransportTimes(
                Duration.ofMillis(1_200),
                Duration.ofSeconds(10),
                Duration.ofMillis(600),
                Duration.ofMillis(50),
                Duration.ofMinutes(1),
                Duration.ofMillis(20),
                Duration.ofMillis(100),
                Duration.ofSeconds(2)));
  }

  QuicTransport start(TlsIdentity identity, TransportHandler handler)
      throws IOException, InterruptedException {
    return start(PATIENT, identity, handler);
  }

  /// Gives up early: for tests that wait for it, and that bear it when it is too early.
  QuicTransport startHasty(TlsIdentity identity, TransportHandler handler)
      throws IOException, InterruptedException {
    return start(config(anyPort()), identity, handler);
  }

  QuicTransport start(TransportTimes times, TlsIdentity identity, TransportHandler handler)
      throws IOException, InterruptedException {
    return start(TransportConfig.at(anyPort()).withTimes(times), identity, handler);
  }

  QuicTransport start(TransportConfig config, TlsIdentity identity, TransportHandler handler)
      throws IOException, InterruptedException {
    var transport = QuicTransport.start(config, identity, handler);
    started.add(transport);
    return transport;
  }

  @Override
  public void close() {
    started.forEach(QuicTransport::close);
  }
}
