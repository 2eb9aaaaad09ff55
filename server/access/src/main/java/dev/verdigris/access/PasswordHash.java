package dev.verdigris.access;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/// A SCRAM-SHA-256 verifier: enough to check a password, but not enough to log in.
///
/// The strings are Base64, as in the configuration and in PostgreSQL's `pg_authid`.
///
/// @param salt not secret; it is sent to every client that attempts to log in
public record PasswordHash(int iterations, String salt, String storedKey, String serverKey) {
  /// PostgreSQL's default. The client repeats the iterations at each login, so more would slow down
  /// programs that connect often. A long random password needs no more.
  public static final int ITERATIONS = 4_096;

  public static final int SALT_BYTES = 16;

  private static final int KEY_BYTES = 32;
  private static final int SALT_BYTES_MAX = 32;
  private static final int ITERATIONS_MAX = 10_000_000;
  private static final String BASE64 = "([A-Za-z0-9+/]+={0,2})";
  private static final Pattern TEXT =
      Pattern.compile("SCRAM-SHA-256\\$(\\d{1,8}):" + BASE64 + "\\$" + BASE64 + ":" + BASE64);

  /// @throws IllegalArgumentException if the components are not those of a valid hash
  public PasswordHash {
    int saltBytes = decode(salt).length;
    if (iterations < 1
        || iterations > ITERATIONS_MAX
        || saltBytes < 1
        || saltBytes > SALT_BYTES_MAX
        || decode(storedKey).length != KEY_BYTES
        || decode(serverKey).length != KEY_BYTES) {
      throw new IllegalArgumentException("not a valid password hash");
    }
  }

  /// Parses the output of [#text].
  ///
  /// @throws IllegalArgumentException if the text is not a hash; the message does not quote it
  public static PasswordHash parse(String text) {
    Matcher parts = TEXT.matcher(text);
    if (!parts.matches()) {
      throw new IllegalArgumentException("not a valid password hash");
    }
    return new PasswordHash(
        Integer.parseInt(parts.group(1)), parts.group(2), parts.group(3), parts.group(4));
  }

  /// Hashes a password, which takes a few milliseconds.
  ///
  /// @param password printable ASCII only, because clients encode other characters differently
  public static PasswordHash of(String password, byte[] salt, int iterations) {
    if (password.isEmpty() || !password.chars().allMatch(c -> c >= ' ' && c <= '~')) {
      throw new IllegalArgumentException(
          "a password must consist of printable ASCII characters, because clients encode other"
              + " characters differently");
    }
    byte[] salted = salted(password, salt, iterations);
    return new PasswordHash(
        iterations,
        encode(salt),
        encode(sha256(hmac(salted, "Client Key"))),
        encode(hmac(salted, "Server Key")));
  }

  /// Returns the form used in the configuration and by PostgreSQL.
  public String text() {
    return "SCRAM-SHA-256$" + iterations + ":" + salt + "$" + storedKey + ":" + serverKey;
  }

  /// Returns whether both hashes have the same salt and iteration count. One user's hashes must,
  /// because the server sends the salt before it knows which password the client uses.
  public boolean isAlike(PasswordHash other) {
    return iterations == other.iterations && salt.equals(other.salt);
  }

  /// Keeps the hash out of logs, because a weak password can be guessed from it.
  @Override
  public String toString() {
    return "PasswordHash[…]";
  }

  private static byte[] salted(String password, byte[] salt, int iterations) {
    var spec = new PBEKeySpec(password.toCharArray(), salt, iterations, KEY_BYTES * Byte.SIZE);
    try {
      return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256").generateSecret(spec).getEncoded();
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException(missing); // Every JDK has it.
    } finally {
      spec.clearPassword();
    }
  }

  static byte[] hmac(byte[] key, String text) {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(key, mac.getAlgorithm()));
      return mac.doFinal(text.getBytes(StandardCharsets.UTF_8));
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException(missing); // Every JDK has it.
    }
  }

  static byte[] sha256(byte[] bytes) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(bytes);
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException(missing); // Every JDK has it.
    }
  }

  static byte[] decode(String base64) {
    return Base64.getDecoder().decode(base64);
  }

  static String encode(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }
}
