package dev.verdigris.net;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.io.ReservedPort;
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

/// The transports of one test. They listen on loopback and are closed with the test.
class Nodes implements AutoCloseable {
  static final CertificateAuthority AUTHORITY = newAuthority();
  static final TlsIdentity MUTUAL_TLS = mutual(AUTHORITY);

  /// Long enough for a heavily loaded machine. A passing test does not wait this long.
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  /// Timeouts that do not expire before the test's own.
  static final TransportTimes LONG_TIMEOUTS = longTimeouts(TIMEOUT, Duration.ofSeconds(2));

  private final List<QuicTransport> started = new ArrayList<>();

  static ConditionFactory await() {
    return Awaitility.await().atMost(TIMEOUT);
  }

  static InetSocketAddress anyPort() {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  }

  /// Returns a port that is also free for TCP, and stays free when its transport has stopped.
  static InetSocketAddress reservedPort() {
    return ReservedPort.reserve().address();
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

  static TransportTimes longTimeouts(Duration connect, Duration drain) {
    return new TransportTimes(
        connect,
        TIMEOUT.multipliedBy(3),
        TIMEOUT.multipliedBy(2),
        Duration.ofSeconds(1),
        Duration.ofMinutes(10),
        Duration.ofSeconds(5),
        Duration.ofSeconds(8),
        drain);
  }

  /// Returns a configuration with timeouts that a test can wait for.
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
    return start(LONG_TIMEOUTS, identity, handler);
  }

  /// Starts a transport with short timeouts, for tests that wait for one and tolerate a premature
  /// one.
  QuicTransport startWithShortTimeouts(TlsIdentity identity, TransportHandler handler)
      throws IOException, InterruptedException {
    return start(config(reservedPort()), identity, handler);
  }

  QuicTransport start(TransportTimes times, TlsIdentity identity, TransportHandler handler)
      throws IOException, InterruptedException {
    return start(TransportConfig.at(reservedPort()).withTimes(times), identity, handler);
  }

  QuicTransport start(TransportConfig config, TlsIdentity identity, TransportHandler handler)
      throws IOException, InterruptedException {
    var transport = QuicTransport.start(config, identity, handler);
    started.add(transport);
    return transport;
  }

  /// Starts a transport that also listens on TCP.
  QuicTransport startWithTcp(TransportConfig config, TransportHandler handler)
      throws IOException, InterruptedException {
    QuicTransport transport = start(config, MUTUAL_TLS, handler);
    assertThat(transport.tcpPort().acceptTunnels()).isTrue();
    return transport;
  }

  @Override
  public void close() {
    started.forEach(QuicTransport::close);
  }
}
