package dev.verdigris.pki;

import dev.verdigris.net.tls.Credentials;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/// A string that a signer has signed, so that other nodes can carry it but not forge it.
///
/// @param chain the signer's certificate, followed by those of its issuers
record SignedText(String text, List<X509Certificate> chain) {
  private static final String ALGORITHM = "SHA384withECDSA";

  /// Returns the text, its signature and the signer's chain, on separate lines.
  ///
  /// @param text one line, whose first word names its purpose
  static String sign(String text, Credentials signer) {
    try {
      var signature = Signature.getInstance(ALGORITHM);
      signature.initSign(signer.key());
      signature.update(text.getBytes(StandardCharsets.UTF_8));
      return String.join(
          "\n",
          text,
          Base64.getEncoder().encodeToString(signature.sign()),
          Chains.encode(signer.chain()));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot sign with the signer's key", e);
    }
  }

  /// Returns empty unless a CA under one of `roots` has signed `encoded`.
  static Optional<SignedText> verify(String encoded, List<X509Certificate> roots) {
    String[] lines = encoded.split("\n", -1);
    List<X509Certificate> chain = lines.length == 3 ? Chains.decode(lines[2]) : List.of();
    if (!Chains.isAuthority(chain, roots)) {
      return Optional.empty();
    }
    try {
      var signature = Signature.getInstance(ALGORITHM);
      signature.initVerify(chain.getFirst().getPublicKey());
      signature.update(lines[0].getBytes(StandardCharsets.UTF_8));
      return signature.verify(Base64.getDecoder().decode(lines[1]))
          ? Optional.of(new SignedText(lines[0], chain))
          : Optional.empty();
    } catch (GeneralSecurityException | IllegalArgumentException _) {
      return Optional.empty();
    }
  }
}
