package dev.verdigris.pki;

import org.jspecify.annotations.Nullable;

/// Thrown when a token, a certificate request or a revocation is rejected or fails. The message is
/// meant for the operator, and contains no secret.
public final class PkiException extends Exception {
  private static final long serialVersionUID = 1;

  /// If several signers fail, the failure whose kind is listed last is reported.
  enum Kind {
    /// The server is not a signer of this cluster.
    UNTRUSTED,
    UNREACHABLE,
    /// Of several addresses, some are unreachable and the others untrusted.
    UNREACHABLE_OR_UNTRUSTED,
    REJECTED,
    /// The signer may accept the same request later.
    DEFERRED
  }

  private final Kind kind;

  PkiException(String message) {
    this(Kind.REJECTED, message, null);
  }

  PkiException(String message, Throwable cause) {
    this(Kind.REJECTED, message, cause);
  }

  PkiException(Kind kind, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.kind = kind;
  }

  Kind kind() {
    return kind;
  }

  /// Returns whether the request is wrong, as opposed to having found no signer that could decide.
  public boolean isRejection() {
    return kind == Kind.REJECTED;
  }

  /// Returns whether the same request may succeed later.
  public boolean isTemporary() {
    return kind == Kind.UNREACHABLE
        || kind == Kind.UNREACHABLE_OR_UNTRUSTED
        || kind == Kind.DEFERRED;
  }

  /// Returns whether servers responded, and none of them is a signer of this cluster.
  boolean hasMetOnlyUntrusted() {
    return kind == Kind.UNTRUSTED || kind == Kind.UNREACHABLE_OR_UNTRUSTED;
  }
}
