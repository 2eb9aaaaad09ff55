package dev.verdigris.client;

import java.net.URI;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.util.Map;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/// Thrown when a node cannot be reached or rejects a request.
public final class ClientException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final int status;
  private final ErrorCode code;
  private final @Nullable Integer statement;
  private final boolean isCommitted;
  private final @Nullable URI node;
  private final @Nullable String idempotencyKey;

  /// @param status the HTTP status code; 0 if no response was received
  ClientException(int status, String message) {
    this(status, message, ErrorCode.OTHER, null, false);
  }

  private ClientException(
      int status,
      String message,
      ErrorCode code,
      @Nullable Integer statement,
      boolean isCommitted) {
    super(message);
    this.status = status;
    this.code = code;
    this.statement = statement;
    this.isCommitted = isCommitted;
    this.node = null;
    this.idempotencyKey = null;
  }

  /// Reports a transaction that the caller can repeat safely. Unless `cause` reports a commit, the
  /// outcome is unknown.
  ClientException(URI node, String idempotencyKey, ClientException cause) {
    super(
        (cause.isCommitted ? "" : "the transaction may have committed: ") + cause.getMessage(),
        cause);
    this.isCommitted = cause.isCommitted;
    this.status = isCommitted ? cause.status : 0;
    this.code = isCommitted ? cause.code : ErrorCode.OUTCOME_UNKNOWN;
    this.statement = null;
    this.node = node;
    this.idempotencyKey = idempotencyKey;
  }

  /// Converts the `error` field of a response, which is a message or a structured error.
  static ClientException decode(int status, @Nullable Object error) {
    if (!(error instanceof Map<?, ?> fields)) {
      return new ClientException(status, String.valueOf(error));
    }
    return new ClientException(
        status,
        String.valueOf(fields.get("message")),
        ErrorCode.of(String.valueOf(fields.get("code"))),
        fields.get("statement") instanceof Long index ? index.intValue() : null,
        Boolean.TRUE.equals(fields.get("committed")));
  }

  static ClientException of(int status, ErrorCode code, String message) {
    return new ClientException(status, message, code, null, false);
  }

  static ClientException noResponse(URI node, Exception cause) {
    if (cause instanceof SSLException failure) {
      return of(
          0,
          ErrorCode.CONNECTION_FAILED,
          "cannot communicate with " + node + ": " + describe(failure));
    }
    String reason =
        cause instanceof UnknownHostException
            ? "unknown host"
            : cause instanceof JacksonException jsonError
                ? jsonError.getOriginalMessage()
                : cause.getMessage();
    // A channel that is closed by an interrupt throws an exception without a message.
    return of(
        0,
        ErrorCode.CONNECTION_FAILED,
        "cannot communicate with " + node + ": " + (reason == null ? cause : reason));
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

  /// Returns the cause. Nodes report it only to a [Session]; otherwise their errors are
  /// [ErrorCode#OTHER] or [ErrorCode#UNEXPECTED_RESPONSE].
  public ErrorCode code() {
    return code;
  }

  /// Returns the index of the statement that failed in a [Session]'s transaction, or null.
  public @Nullable Integer statement() {
    return statement;
  }

  /// Returns whether the transaction is known to have committed despite this error.
  public boolean isCommitted() {
    return isCommitted;
  }

  /// For [ErrorCode#OUTCOME_UNKNOWN] and [ErrorCode#REPLICATION_TIMEOUT], returns the node that
  /// received the transaction; otherwise null.
  public @Nullable URI node() {
    return node;
  }

  /// For [ErrorCode#OUTCOME_UNKNOWN] and [ErrorCode#REPLICATION_TIMEOUT], returns the
  /// transaction's key; otherwise null.
  public @Nullable String idempotencyKey() {
    return idempotencyKey;
  }

  /// Returns whether the node's own response never arrived, so that the request may have run.
  boolean isResponseLost() {
    return code == ErrorCode.CONNECTION_FAILED
        || (code == ErrorCode.UNEXPECTED_RESPONSE && status >= 500);
  }

  /// Returns whether the same request may succeed later or on another node.
  boolean isRetryable() {
    return status == 0 || status == 429 || status >= 500;
  }

  /// Returns whether a [client that requires a ready node][VerdigrisClient#requiringReadyNode] has
  /// queried one that is still catching up.
  public boolean isNotCaughtUp() {
    return code == ErrorCode.NOT_CAUGHT_UP
        || (status() == 503 && String.valueOf(getMessage()).startsWith("not_caught_up"));
  }
}
