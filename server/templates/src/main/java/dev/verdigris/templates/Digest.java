package dev.verdigris.templates;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/// Identifies the content of a file.
///
/// @param size the length in bytes
/// @param sha256 the hash in hexadecimal
record Digest(long size, String sha256) {
  static Digest of(byte[] content) {
    try {
      byte[] hash = MessageDigest.getInstance("SHA-256").digest(content);
      return new Digest(content.length, HexFormat.of().formatHex(hash));
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("every Java platform has SHA-256", impossible);
    }
  }

  /// Returns whether the file exists and has this content.
  boolean matches(Path file) throws IOException {
    try {
      return Files.size(file) == size && equals(of(Files.readAllBytes(file)));
    } catch (NoSuchFileException _) {
      return false;
    }
  }
}
