package dev.verdigris.access;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The server side of one SCRAM-SHA-256 login. The client proves that it knows the password without
/// sending it, and the server proves that it has the password's verifier.
///
/// Call [#challenge] and then [#finish], once each. Not thread-safe.
///
/// See RFC 5802 section 5 and RFC 7677. As in PostgreSQL, the user name comes from the startup
/// message, and the one in the first SCRAM message is ignored.
public final class ScramServer {
  private static final String PLAIN = "SCRAM-SHA-256";
  private static final String BOUND = "SCRAM-SHA-256-PLUS";
  private static final String BINDING = "tls-server-end-point";

  /// Groups: the channel binding flag, the authorization identity, the signed part and the nonce.
  private static final Pattern FIRST =
      Pattern.compile("(n|y|p=[^,]*),([^,]*),(n=[^,]*,r=([!-+\\--~]+)(?:,.*)?)");

  /// Groups: the signed part, the channel binding, the nonce and the proof.
  private static final Pattern FINAL = Pattern.compile("(c=([^,]*),r=([^,]*)(?:,.*)?),p=([^,]*)");

  /// A successful login.
  ///
  /// @param message the final message to the client, which authenticates the server
  public record Accepted(Login login, String message) {}

  private final Identities identities;
  private final String user;
  private final String nonce;
  private final byte @Nullable [] certificateHash;
  private final List<PasswordHash> passwords;
  private String header = "";
  private String signed = "";
  private String bothNonces = "";

  /// @param user the name that the client wants to log in with; the user need not exist
  /// @param nonce at least 18 random bytes in Base64, never used before
  /// @param certificate the certificate that the server presented to this client; null without TLS
  public ScramServer(
      Identities identities, String user, String nonce, @Nullable X509Certificate certificate) {
    this.identities = identities;
    this.user = user;
    this.nonce = nonce;
    this.certificateHash = certificate == null ? null : ChannelBinding.endPoint(certificate);
    this.passwords = identities.passwords(user);
  }

  /// Returns the mechanisms that the client may choose from, in order of preference.
  public List<String> mechanisms() {
    return certificateHash == null ? List.of(PLAIN) : List.of(BOUND, PLAIN);
  }

  /// Returns the response to the client's first message, which contains the salt.
  ///
  /// @param mechanism the mechanism that the client chose
  public String challenge(String mechanism, String first) throws ScramException {
    if (!mechanisms().contains(mechanism)) {
      throw new ScramException("the mechanism must be one of " + mechanisms());
    }
    Matcher parts = FIRST.matcher(first);
    if (!parts.matches()) {
      throw new ScramException("malformed SCRAM client-first message");
    }
    if (!parts.group(2).isEmpty()) {
      throw new ScramException("a SCRAM authorization identity (a=) is not supported");
    }
    checkBinding(mechanism, parts.group(1));
    header = parts.group(1) + ",,";
    bothNonces = parts.group(4) + nonce;
    PasswordHash any = passwords.getFirst();
    String challenge = "r=" + bothNonces + ",s=" + any.salt() + ",i=" + any.iterations();
    signed = parts.group(3) + "," + challenge;
    return challenge;
  }

  private void checkBinding(String mechanism, String flag) throws ScramException {
    if (mechanism.equals(BOUND) != flag.startsWith("p=")) {
      throw new ScramException(
          "the channel binding flag does not match the mechanism " + mechanism);
    }
    if (mechanism.equals(BOUND) && !flag.equals("p=" + BINDING)) {
      throw new ScramException("channel binding must be " + BINDING);
    }
    if (flag.equals("y") && certificateHash != null) {
      throw new ScramException(
          "the client believes that the server does not support channel binding, but it does; the"
              + " connection may be intercepted");
    }
  }

  /// Verifies the client's final message, which contains the proof.
  ///
  /// @return null if the password is wrong or the user does not exist
  public @Nullable Accepted finish(String last) throws ScramException {
    Matcher parts = FINAL.matcher(last);
    if (signed.isEmpty() || !parts.matches()) {
      throw new ScramException("malformed SCRAM client-final message");
    }
    if (!parts.group(2).equals(PasswordHash.encode(binding()))) {
      throw new ScramException(
          "channel binding failed: the client sees a different certificate than the server's; the"
              + " connection may be intercepted");
    }
    if (!parts.group(3).equals(bothNonces)) {
      throw new ScramException("the SCRAM nonce does not match");
    }
    String authMessage = signed + "," + parts.group(1);
    PasswordHash matched = findMatchingPassword(proof(parts.group(4)), authMessage);
    if (matched == null) {
      return null;
    }
    Login login = identities.login(user, new Login.Credential.Password(matched));
    return login == null
        ? null
        : new Accepted(
            login,
            "v="
                + PasswordHash.encode(
                    PasswordHash.hmac(PasswordHash.decode(matched.serverKey()), authMessage)));
  }

  private byte[] binding() {
    byte[] start = header.getBytes(StandardCharsets.UTF_8);
    if (!header.startsWith("p=")) {
      return start;
    }
    byte[] hash = Objects.requireNonNull(certificateHash);
    byte[] all = Arrays.copyOf(start, start.length + hash.length);
    System.arraycopy(hash, 0, all, start.length, hash.length);
    return all;
  }

  private static byte[] proof(String base64) throws ScramException {
    try {
      return PasswordHash.decode(base64);
    } catch (IllegalArgumentException _) {
      throw new ScramException("malformed SCRAM proof");
    }
  }

  private @Nullable PasswordHash findMatchingPassword(byte[] proof, String authMessage) {
    PasswordHash found = null;
    for (PasswordHash password : passwords) {
      byte[] storedKey = PasswordHash.decode(password.storedKey());
      byte[] clientKey = PasswordHash.hmac(storedKey, authMessage);
      for (int i = 0; i < Math.min(clientKey.length, proof.length); i++) {
        clientKey[i] ^= proof[i];
      }
      if (MessageDigest.isEqual(PasswordHash.sha256(clientKey), storedKey)) {
        found = password;
      }
    }
    return found;
  }
}
