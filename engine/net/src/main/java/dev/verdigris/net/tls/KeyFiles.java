package dev.verdigris.net.tls;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The files of a key pair.
///
/// @param certificate the certificate or a chain
/// @param key its private key
/// @param password that opens the key; null if it has none
public record KeyFiles(Path certificate, Path key, @Nullable String password) {
  /// Of a key without a password.
  public KeyFiles(Path certificate, Path key) {
    this(certificate, key, null);
  }

  /// Keeps the password out of logs.
  @Override
  public String toString() {
    return "KeyFiles[" + certificate + ", " + key + "]";
  }
}
