package dev.verdigris.net.tls;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The files of a key pair.
///
/// @param certificate the certificate or certificate chain
/// @param key its private key
/// @param password the key's password; null if it is not encrypted
public record KeyFiles(Path certificate, Path key, @Nullable String password) {
  /// Creates the pair for a key without a password.
  public KeyFiles(Path certificate, Path key) {
    this(certificate, key, null);
  }

  /// Keeps the password out of logs.
  @Override
  public String toString() {
    return "KeyFiles[" + certificate + ", " + key + "]";
  }
}
