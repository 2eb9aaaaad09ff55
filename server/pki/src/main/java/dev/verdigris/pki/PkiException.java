package dev.verdigris.pki;

/// Thrown when a token, a certificate request or a revocation is rejected or fails. The message is
/// meant for the operator, and contains no secret.
public final class PkiException extends Exception {
  private static final long serialVersionUID = 1;

  PkiException(String message) {
    super(message);
  }

  PkiException(String message, Throwable cause) {
    super(message, cause);
  }
}
