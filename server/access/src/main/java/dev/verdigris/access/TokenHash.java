package dev.verdigris.access;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Pattern;

/// What is kept of a token. A token is long and random, so its hash needs no salt.
///
/// @param hex of SHA-256, in small letters
public record TokenHash(String hex) {
  private static final String PREFIX = "sha256:";
  private static final Pattern HEX = Pattern.compile("[0-9a-f]{64}");

  /// @throws IllegalArgumentException if `hex` is no hash, of which the message tells nothing
  public TokenHash {
    if (!HEX.matcher(hex).matches()) {
      throw new IllegalArgumentException("no hash of a token");
    }
  }

  public static TokenHash of(String token) {
    return new TokenHash(
        HexFormat.of().formatHex(PasswordHash.sha256(token.getBytes(StandardCharsets.UTF_8))));
  }

  /// Reads what [#text] has written.
  ///
  /// @throws IllegalArgumentException if it is something else, of which the message tells nothing
  public static TokenHash parse(String text) {
    if (!text.startsWith(PREFIX)) {
      throw new IllegalArgumentException("no hash of a token");
    }
    return new TokenHash(text.substring(PREFIX.length()));
  }

  /// As the configuration has it.
  public String text() {
    return PREFIX + hex;
  }

  byte[] bytes() {
    return HexFormat.of().parseHex(hex);
  }

  /// Keeps the hash out of logs: a token that somebody thought up can be guessed from it.
  @Override
  public String toString() {
    return "TokenHash[…]";
  }
}
