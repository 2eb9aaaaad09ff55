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

/// What is kept of a password: enough to tell who knows it, too little to log in with.
///
/// The texts are Base64, as they stand in the configuration and in PostgreSQL's `pg_authid`.
///
/// @param salt is no secret; whoever asks for it gets it
public record PasswordHash(int iterations, String salt, String storedKey, String serverKey) {
  /// As PostgreSQL has it. Each login costs the client as many, so more of them slow down
  /// programs that connect often; a long random password needs no more.
  public static final int ITERATIONS = 4_096;

  public static final int SALT_BYTES = 16;

  private static final int KEY_BYTES = 32;
  private static final int SALT_BYTES_MAX = 32;
  private static final int ITERATIONS_MAX = 10_000_000;
  private static final String BASE64 = "([A-Za-z0-9+/]+={0,2})";
  private static final Pattern TEXT =
      Pattern.compile("SCRAM-SHA-256\\$(\\d{1,8}):" + BASE64 + "\\$" + BASE64 + ":" + BASE64);

  /// @throws IllegalArgumentException if the parts cannot be those of a hash
  public PasswordHash {
    int saltBytes = decode(salt).length;
    if (iterations < 1
        || iterations > ITERATIONS_MAX
        || saltBytes < 1
        || saltBytes > SALT_BYTES_MAX
        || decode(storedKey).length != KEY_BYTES
        || decode(serverKey).length != KEY_BYTES) {
      throw new IllegalArgumentException("no hash of a password");
    }
  }

  /// Reads what [#text] has written.
  ///
  /// @throws IllegalArgumentException if it is something else, of which the message tells nothing
  public static PasswordHash parse(String text) {
    Matcher parts = TEXT.matcher(text);
    if (!parts.matches()) {
      throw new IllegalArgumentException("no hash of a password");
    }
    return new PasswordHash(
        Integer.parseInt(parts.group(1)), parts.group(2), parts.group(3), parts.group(4));
  }

  /// Takes some milliseconds.
  ///
  /// @param password of printable ASCII: clients differ in how they send other characters
  public static PasswordHash of(String password, byte[] salt, int iterations) {
    if (password.isEmpty() || !password.chars().allMatch(c -> c >= ' ' && c <= '~')) {
      throw new IllegalArgumentException(
          "a password is made of letters, digits and signs of"
              + " ASCII, as clients differ in how they send others");
    }
    byte[] salted = salted(password, salt, iterations);
    return new PasswordHash(
        iterations,
        encode(salt),
        encode(sha256(hmac(salted, "Client Key"))),
        encode(hmac(salted, "Server Key")));
  }

  /// As the configuration and PostgreSQL have it.
  public String text() {
    return "SCRAM-SHA-256$" + iterations + ":" + salt + "$" + storedKey + ":" + serverKey;
  }

  /// Whether both can be those of one user, who is sent the salt before the password is known.
  public boolean isAlike(PasswordHash other) {
    return iterations == other.iterations && salt.equals(other.salt);
  }

  /// Keeps the hash out of logs: a weak password can be guessed from it.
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
