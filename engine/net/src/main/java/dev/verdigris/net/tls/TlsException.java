package dev.verdigris.net.tls;

/// Thrown for a certificate or key that cannot be used, or for an invalid combination of them.
///
/// The message includes the file name if there is one, and never includes key material.
public final class TlsException extends Exception {
  private static final long serialVersionUID = 1L;

  /// The kind of error, for callers that map errors to exit codes.
  public enum Code {
    /// The file cannot be read or written.
    FILE,
    /// The file contains no certificate or key in a supported format.
    FORMAT,
    /// The key type is not supported.
    KEY_TYPE,
    /// The key does not match the certificate.
    MISMATCH,
    /// The settings contradict each other, or a required one is missing.
    CONFIGURATION,
    /// The target file already exists and overwriting was not requested.
    EXISTS,
    /// The certificate is not a CA certificate.
    NOT_AN_AUTHORITY
  }

  private final Code code;

  TlsException(Code code, String message) {
    super(message);
    this.code = code;
  }

  TlsException(Code code, String message, Throwable cause) {
    super(message, cause);
    this.code = code;
  }

  public Code code() {
    return code;
  }
}
