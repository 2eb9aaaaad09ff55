package dev.verdigris.client;

import java.net.URI;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import javax.net.ssl.SSLException;
import tools.jackson.core.JacksonException;

/// Thrown when a node cannot be reached or rejects a request.
public final class ClientException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final int status;

  /// @param status the HTTP status code; 0 if no response was received
  ClientException(int status, String message) {
    super(message);
    this.status = status;
  }

  static ClientException noResponse(URI node, Exception cause) {
    if (cause instanceof SSLException failure) {
      return new ClientException(0, "cannot communicate with " + node + ": " + describe(failure));
    }
    String reason =
        cause instanceof UnknownHostException
            ? "unknown host"
            : cause instanceof JacksonException jsonError
                ? jsonError.getOriginalMessage()
                : cause.getMessage();
    // A channel that is closed by an interrupt throws an exception without a message.
    return new ClientException(
        0, "cannot communicate with " + node + ": " + (reason == null ? cause : reason));
  }

  private static String describe(SSLException failure) {
    Throwable root = failure;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    String detail = String.valueOf(root.getMessage());
    if (detail.contains("unable to find valid certification path")) {
      return "the node's certificate was not issued by a trusted CA; specify the CA file";
    }
    if (detail.contains("nrecognized SSL message") || detail.contains("plaintext connection")) {
      return "the node does not use TLS; use an http:// address, or configure api.tls on the node";
    }
    return (failure.getCause() instanceof CertificateException
            ? "the node's certificate is not valid: "
            : "TLS failed: ")
        + detail;
  }

  /// Returns the HTTP status code, or 0 if no response was received.
  public int status() {
    return status;
  }

  /// Returns whether the same request may succeed later or on another node.
  boolean isRetryable() {
    return status == 0 || status == 429 || status >= 500;
  }

  /// Returns whether a [client that requires a ready node][VerdigrisClient#requiringReadyNode] has
  /// queried one that is still catching up.
  public boolean isNotCaughtUp() {
    return status() == 503 && String.valueOf(getMessage()).startsWith("not_caught_up");
  }
}
