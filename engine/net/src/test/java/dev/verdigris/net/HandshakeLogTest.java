package dev.verdigris.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.net.tls.CertificateValidator;
import dev.verdigris.net.tls.Revocations;
import java.io.EOFException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;

class HandshakeLogTest {
  private final List<String> lines = new ArrayList<>();
  private long nanos;
  private final HandshakeLog log =
      new HandshakeLog("api.tls", new ThrottledLog(() -> nanos, lines::add));

  @Test
  void clientThatRetriesWithAnExpiredCertificateIsLoggedOnce() {
    Instant past = Instant.now().minus(Duration.ofDays(400));
    var authority = CertificateAuthority.create(past);
    var trust =
        CertificateValidator.trustManager(authority.credentials().chain(), Revocations.NONE);
    X509Certificate[] chain = {authority.issueClient("alice", past).certificate()};

    for (int port = 1; port < 4; port++) {
      Throwable rejection = catchThrowable(() -> trust.checkClientTrusted(chain, "UNKNOWN"));
      log.recordFailure(client(port), new SSLHandshakeException("failed", rejection));
      nanos += 2 * ThrottledLog.INTERVAL_NANOS;
    }

    assertThat(lines)
        .singleElement()
        .asString()
        .contains("listener=api.tls from=127.0.0.1 subject=CN=alice", "reason=it has expired");
  }

  @Test
  void clientThatOnlyDisconnectsIsNotLogged() {
    log.recordFailure(client(1), new ClosedChannelException());
    log.recordFailure(client(1), new SSLHandshakeException("terminated", new EOFException()));
    log.recordFailure(client(1), new SSLHandshakeException("no certificate"));

    assertThat(lines)
        .containsExactly(
            "TLS handshake failed listener=api.tls from=127.0.0.1 reason=no certificate");
  }

  private static InetSocketAddress client(int port) {
    return new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port);
  }
}
