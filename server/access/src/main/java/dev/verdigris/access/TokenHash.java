package dev.verdigris.access;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/// The stored form of a token. A token is long and random, so its hash needs no salt.
///
/// @param hex the SHA-256 hash in lowercase hexadecimal
public record TokenHash(String hex) {
  /// A shorter token could be guessed. Consul's have 36 characters.
  public static final int TOKEN_CHARS_MIN = 16;

  private static final String PREFIX = "sha256:";
  private static final int HEX_CHARS = 64;

  /// @throws IllegalArgumentException if `hex` is not a hash; the message does not quote it
  public TokenHash {
    if (!isHash(hex)) {
      throw new IllegalArgumentException("not a valid token hash");
    }
  }

  public static TokenHash of(String token) {
    return new TokenHash(
        HexFormat.of().formatHex(PasswordHash.sha256(token.getBytes(StandardCharsets.UTF_8))));
  }

  /// Parses the output of [#text].
  ///
  /// @throws IllegalArgumentException if the text is not a hash; the message does not quote it
  public static TokenHash parse(String text) {
    if (!text.startsWith(PREFIX)) {
      throw new IllegalArgumentException("not a valid token hash");
    }
    return new TokenHash(text.substring(PREFIX.length()));
  }

  /// Returns the form used in the configuration.
  public String text() {
    return PREFIX + hex;
  }

  private static boolean isHash(String hex) {
    for (int i = 0; i < hex.length(); i++) {
      char c = hex.charAt(i);
      if ((c < '0' || c > '9') && (c < 'a' || c > 'f')) {
        return false;
      }
    }
    return hex.length() == HEX_CHARS;
  }

  /// Keeps the hash out of logs, because a human-chosen token can be guessed from it.
  @Override
  public String toString() {
    return "TokenHash[…]";
  }
}
