package dev.verdigris.pki;

import dev.verdigris.node.files.TextFile;
import dev.verdigris.node.files.TextFileException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Everything that a new host needs to find a signer, recognize it and be admitted.
///
/// The text form is a prefix and, in URL-safe Base64, the pin, the secret, the signers' addresses and
/// a checksum that detects an incomplete copy.
///
/// @param pin the SHA-256 hash of the CA's public key, in hexadecimal
/// @param secret random bytes in hexadecimal. Signers store only their hash
public record JoinToken(List<Endpoint> signers, String pin, String secret) {
  static final int SECRET_BYTES = 24;

  /// The start of every token, which people and secret scanners can recognize.
  public static final String PREFIX = "verdigris_join_";

  private static final int PIN_BYTES = 32;
  private static final int CHECKSUM_BYTES = 4;
  private static final int CHARS_MAX = 4_096;

  public JoinToken {
    signers = List.copyOf(signers);
  }

  /// Parses a token. White space, such as a line break from a terminal, is ignored.
  public static JoinToken parse(String text) throws PkiException {
    String compact = text.replaceAll("[\\s\\h\\x{feff}]", "");
    if (!compact.startsWith(PREFIX) || compact.length() > CHARS_MAX) {
      throw new PkiException(
          "this is not a join token, which starts with "
              + PREFIX
              + "; create one on a signer with `verdigris join-token create`");
    }
    try {
      String all =
          HexFormat.of()
              .formatHex(Base64.getUrlDecoder().decode(compact.substring(PREFIX.length())));
      String body = all.substring(0, all.length() - 2 * CHECKSUM_BYTES);
      if (!all.endsWith(checksum(body))) {
        throw new IllegalArgumentException("wrong checksum");
      }
      int secretEnd = 2 * (PIN_BYTES + SECRET_BYTES);
      byte[] address = HexFormat.of().parseHex(body.substring(secretEnd));
      return new JoinToken(
          Stream.of(new String(address, StandardCharsets.UTF_8).split(",", -1))
              .map(Endpoint::parse)
              .toList(),
          body.substring(0, 2 * PIN_BYTES),
          body.substring(2 * PIN_BYTES, secretEnd));
    } catch (IllegalArgumentException | IndexOutOfBoundsException _) {
      throw new PkiException("the join token is incomplete or damaged; copy it again");
    }
  }

  /// Returns the text form, which contains the secret.
  public String text() {
    String addresses = signers.stream().map(Endpoint::toString).collect(Collectors.joining(","));
    String body =
        pin + secret + HexFormat.of().formatHex(addresses.getBytes(StandardCharsets.UTF_8));
    byte[] bytes = HexFormat.of().parseHex(body + checksum(body));
    return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  /// Returns the public identifier by which the token is listed and revoked.
  public String id() {
    return Ledger.Token.idOf(hashOf(secret));
  }

  static String hashOf(String secret) {
    return Digests.sha256(secret.getBytes(StandardCharsets.UTF_8));
  }

  private static String checksum(String body) {
    return Digests.sha256(HexFormat.of().parseHex(body)).substring(0, 2 * CHECKSUM_BYTES);
  }

  /// Keeps the secret out of logs.
  @Override
  public String toString() {
    return "JoinToken[" + id() + "]";
  }

  /// Parses a token, or the command that `init` prints.
  public static JoinToken parseSaved(String text) throws PkiException {
    return parse(text.replaceFirst("verdigris (--gateway )?join ", ""));
  }

  static JoinToken read(Path file) throws PkiException {
    try {
      return parseSaved(TextFile.read(file));
    } catch (TextFileException unreadable) {
      throw new PkiException("cannot read the join token: " + unreadable.getMessage(), unreadable);
    }
  }
}
