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

/// The server's side of one login with SCRAM-SHA-256: the client proves that it knows the password
/// without sending it, and learns that we know it too.
///
/// First [#challenge], then [#finish], once each. Not thread-safe.
///
/// Sources: RFC 5802, section 5; RFC 7677. As in PostgreSQL, the name of the user has come before,
/// and the one in the first message counts for nothing.
public final class ScramServer {
  private static final String PLAIN = "SCRAM-SHA-256";
  private static final String BOUND = "SCRAM-SHA-256-PLUS";
  private static final String BINDING = "tls-server-end-point";

  /// Flag of channel binding, authorization identity, what is signed, nonce.
  private static final Pattern FIRST =
      Pattern.compile("(n|y|p=[^,]*),([^,]*),(n=[^,]*,r=([!-+\\--~]+)(?:,.*)?)");

  /// What is signed, channel binding, nonce, proof.
  private static final Pattern FINAL = Pattern.compile("(c=([^,]*),r=([^,]*)(?:,.*)?),p=([^,]*)");

  /// Somebody has logged in.
  ///
  /// @param message the last one to the client, which proves us to it
  public record Accepted(Login login, String message) {}

  private final Identities identities;
  private final String user;
  private final String nonce;
  private final byte @Nullable [] certificateHash;
  private final List<PasswordHash> passwords;
  private String header = "";
  private String signed = "";
  private String bothNonces = "";

  /// @param user as whom the client wants to log in, whether there is one or not
  /// @param nonce at least 18 random bytes in Base64, never used before
  /// @param certificate that the server has shown to this client; null without TLS
  public ScramServer(
      Identities identities, String user, String nonce, @Nullable X509Certificate certificate) {
    this.identities = identities;
    this.user = user;
    this.nonce = nonce;
    this.certificateHash = certificate == null ? null : ChannelBinding.endPoint(certificate);
    this.passwords = identities.passwords(user);
  }

  /// What the client may choose from, the best first.
  public List<String> mechanisms() {
    return certificateHash == null ? List.of(PLAIN) : List.of(BOUND, PLAIN);
  }

  /// Answers the first message of the client with the salt.
  ///
  /// @param mechanism that the client has chosen
  public String challenge(String mechanism, String first) throws ScramException {
    if (!mechanisms().contains(mechanism)) {
      throw new ScramException("the mechanism must be one of " + mechanisms());
    }
    Matcher parts = FIRST.matcher(first);
    if (!parts.matches()) {
      throw new ScramException("malformed first message of SCRAM");
    }
    if (!parts.group(2).isEmpty()) {
      throw new ScramException("logging in for somebody else (a=) is not supported");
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
      throw new ScramException("channel binding does not fit " + mechanism);
    }
    if (mechanism.equals(BOUND) && !flag.equals("p=" + BINDING)) {
      throw new ScramException("channel binding must be " + BINDING);
    }
    if (flag.equals("y") && certificateHash != null) {
      throw new ScramException(
          "the client was not told that the server can bind channels:"
              + " somebody between them may have changed what was said");
    }
  }

  /// Judges the last message of the client, which has the proof.
  ///
  /// @return null if the password is wrong, or there is no such user
  public @Nullable Accepted finish(String last) throws ScramException {
    Matcher parts = FINAL.matcher(last);
    if (signed.isEmpty() || !parts.matches()) {
      throw new ScramException("malformed last message of SCRAM");
    }
    if (!parts.group(2).equals(PasswordHash.encode(binding()))) {
      throw new ScramException(
          "the client sees another certificate than the server's:" + " somebody is between them");
    }
    if (!parts.group(3).equals(bothNonces)) {
      throw new ScramException("the nonce is not that of this login");
    }
    String all = signed + "," + parts.group(1);
    PasswordHash known = whoseProof(proof(parts.group(4)), all);
    if (known == null) {
      return null;
    }
    Login login = identities.login(user, new Login.Proof.Password(known));
    return login == null
        ? null
        : new Accepted(
            login,
            "v="
                + PasswordHash.encode(
                    PasswordHash.hmac(PasswordHash.decode(known.serverKey()), all)));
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
      throw new ScramException("malformed proof of SCRAM");
    }
  }

  private @Nullable PasswordHash whoseProof(byte[] proof, String all) {
    PasswordHash found = null;
    for (PasswordHash password : passwords) {
      byte[] storedKey = PasswordHash.decode(password.storedKey());
      byte[] clientKey = PasswordHash.hmac(storedKey, all);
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
