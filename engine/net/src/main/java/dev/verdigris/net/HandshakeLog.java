package dev.verdigris.net;

import dev.verdigris.net.tls.CertificateValidator;
import dev.verdigris.net.tls.IpText;
import dev.verdigris.net.tls.RejectedCertificateException;
import io.netty.handler.ssl.NotSslRecordException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Instant;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// Logs the failed TLS handshakes of a TCP listener, at the rate of a [ThrottledLog]. Thread-safe.
public final class HandshakeLog {
  /// Limits the text that a client can supply, such as the names in its certificate.
  private static final int TEXT_LENGTH_MAX = 500;

  private final String section;
  private final ThrottledLog log;

  /// @param section the table of the configuration that specifies the listener's certificates
  public HandshakeLog(String section) {
    this(section, new ThrottledLog());
  }

  HandshakeLog(String section, ThrottledLog log) {
    this.section = section;
    this.log = log;
  }

  /// Logs a failure, unless the client only disconnected, as a load balancer's port check does.
  public void recordFailure(@Nullable SocketAddress client, Throwable failure) {
    String host =
        client instanceof InetSocketAddress address ? IpText.of(address.getAddress()) : "unknown";
    String origin = "listener=" + section + " from=" + host;
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof RejectedCertificateException rejection) {
        String event = "certificate-refused " + origin + " " + shorten(rejection.certificate());
        String reason = CertificateValidator.describeRejection(rejection, section, Instant.now());
        log.warn(event, event + " reason=" + shorten(reason));
        return;
      } else if (cause instanceof IOException && !(cause instanceof SSLException)) {
        return;
      }
    }
    // Netty's message can include the bytes of the request.
    String reason =
        failure instanceof NotSslRecordException
            ? "the client does not use TLS"
            : shorten(failure.getMessage());
    log.warn("TLS handshake failed " + origin + " reason=" + reason);
  }

  private static String shorten(@Nullable String message) {
    String text = String.valueOf(message);
    return text.length() > TEXT_LENGTH_MAX ? text.substring(0, TEXT_LENGTH_MAX) + "..." : text;
  }
}
