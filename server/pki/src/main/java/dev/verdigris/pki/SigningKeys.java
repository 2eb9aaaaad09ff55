package dev.verdigris.pki;

import dev.verdigris.io.AtomicFiles;
import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.net.tls.CertificateFiles;
import dev.verdigris.net.tls.Credentials;
import dev.verdigris.net.tls.NodeSubject;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.files.FileProblem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.spec.SecretKeySpec;

/// The CA keys of a signer. Thread-safe.
///
/// A signer has an intermediate CA that can certify only nodes. While the root's key is in its
/// directory it signs with that instead.
final class SigningKeys {
  /// @param credentials its chain also has the cross-certificate of `root`, and never lacks a CA
  record Issuer(Credentials credentials, X509Certificate root) {
    CertificateAuthority authority() {
      return CertificateAuthority.of(credentials);
    }

    /// Returns the certificates that must follow one that this CA has issued.
    List<X509Certificate> path() {
      return credentials.chain().stream().filter(each -> !each.equals(root)).toList();
    }
  }

  private static final String INTERMEDIATE_PREFIX = "Verdigris signer CA ";

  private final PkiFiles files;
  private final TrustStore trust;
  private List<Object> loadedFor = List.of(); // guarded by this, like the next two fields
  private Optional<Issuer> root = Optional.empty();
  private Optional<Issuer> intermediate = Optional.empty();

  SigningKeys(PkiFiles files, TrustStore trust) {
    this.files = files;
    this.trust = trust;
  }

  /// Returns the CA with which this node signs, or empty if it has no key under a trusted root.
  synchronized Optional<Issuer> issuer() throws TlsException {
    return root().filter(each -> each.root().equals(trust.current())).or(() -> intermediate);
  }

  /// Returns a trusted root whose key is in the directory.
  synchronized Optional<Issuer> root() throws TlsException {
    refresh();
    return root;
  }

  Issuer requireRoot() throws PkiException, TlsException {
    return root()
        .orElseThrow(() ->
            new PkiException(
                files.authorityKey()
                    + (Files.exists(files.authorityKey())
                        ? " is the key of a CA that a rotation has replaced"
                        : " does not exist")
                    + "; specify the CA's key with --ca-key"));
  }

  synchronized Optional<Issuer> intermediate() throws TlsException {
    refresh();
    return intermediate;
  }

  /// Notices that the operator has removed or restored the root's key.
  private void refresh() throws TlsException {
    List<Object> state = List.of(trust.roots(), files.authorityKey().toFile().lastModified());
    if (state.equals(loadedFor)) {
      return;
    }
    root = Optional.empty();
    intermediate = Optional.empty();
    if (Files.exists(files.authorityKey())) {
      root = rootWith(CertificateFiles.readKey(files.authorityKey(), null));
    }
    if (Files.exists(files.signer())) {
      intermediate = issuerOf(Credentials.load(files.signer(), files.signer()));
    }
    loadedFor = state;
  }

  /// Returns the trusted root that has the private key `key`.
  Optional<Issuer> rootWith(PrivateKey key) {
    return trust.roots().stream()
        .filter(each -> Credentials.keysMatch(key, each.getPublicKey()))
        .findFirst()
        .flatMap(each -> issuerOf(new Credentials(key, List.of(each))));
  }

  /// Returns empty if the chain of `own` leads to no trusted root.
  Optional<Issuer> issuerOf(Credentials own) {
    return Chains.rootOf(own.chain(), trust.roots())
        .map(found ->
            new Issuer(
                new Credentials(own.key(), Chains.concat(own.chain(), trust.crossChain(found))),
                found));
  }

  synchronized void install(List<X509Certificate> chain, PrivateKey key) throws TlsException {
    CertificateFiles.writeChainAndKey(files.signer(), chain, key);
    loadedFor = List.of();
  }

  /// Gives this node a new intermediate from `parent`.
  void createIntermediate(Issuer parent, NodeSubject node) throws TlsException {
    KeyPair keys = CertificateAuthority.newKeys();
    install(certifySigner(parent, node, keys.getPublic()), keys.getPrivate());
  }

  /// Returns the chain of a new intermediate CA for `node`.
  List<X509Certificate> certifySigner(Issuer parent, NodeSubject node, PublicKey key) {
    return certify(parent, INTERMEDIATE_PREFIX + node.id(), key, false, parent.root());
  }

  /// Returns the ID of the node to which an intermediate certificate belongs.
  static Optional<String> ownerOf(X509Certificate intermediate) {
    return Optional.of(Chains.nameOf(intermediate))
        .filter(name -> name.startsWith(INTERMEDIATE_PREFIX))
        .map(name -> name.substring(INTERMEDIATE_PREFIX.length()));
  }

  /// Returns a chain up to, but without, the root of `parent`.
  private List<X509Certificate> certify(
      Issuer parent,
      String name,
      PublicKey key,
      boolean maySignAuthorities,
      X509Certificate expiresWith) {
    var chain = new ArrayList<>(parent.path());
    chain.removeAll(trust.crossChain(parent.root()));
    chain.addFirst(
        parent
            .authority()
            .certifyAuthority(
                name,
                key,
                maySignAuthorities,
                TrustStore.VALID_FROM,
                expiresWith.getNotAfter().toInstant()));
    return chain;
  }

  /// Creates a new root that `parent` endorses, and gives this node its key and an intermediate.
  synchronized void rotate(Issuer parent, NodeSubject self, Instant now)
      throws TlsException, PkiException {
    String name =
        "%s %d %s"
            .formatted(
                CertificateAuthority.ROOT_NAME,
                TrustStore.generation(trust.current()) + 1,
                Digests.random(4));
    Credentials next =
        CertificateAuthority.create(
                name, TrustStore.VALID_FROM, now.plus(Enrollment.AUTHORITY_LIFETIME))
            .credentials();
    X509Certificate created = next.certificate();
    var rotation = new ArrayList<>(certify(parent, name, created.getPublicKey(), true, created));
    rotation.addFirst(created);
    rotation.add(parent.root());
    // Whenever the process is killed, the key of the newest trusted root is in one of the two
    // files.
    Path pending = files.directory().resolve("ca.key.new");
    CertificateFiles.writeKey(pending, next.key(), CertificateFiles.Existing.REPLACE);
    trust.adopt(List.of(Chains.encode(rotation)));
    try {
      AtomicFiles.rename(pending, files.authorityKey());
    } catch (IOException failure) {
      throw new PkiException("cannot rename " + FileProblem.describeWithPath(failure), failure);
    }
    createIntermediate(rootWith(next.key()).orElseThrow(), self);
  }

  /// Creates the CA of a signer token, and returns its certificate and its key, which is encrypted
  /// with the token's secret. Signers store only this, so they can add a signer only when a host
  /// presents the token.
  String createTokenAuthority(Issuer parent, String secret) {
    KeyPair keys = CertificateAuthority.newKeys();
    String name = "Verdigris token CA " + Ledger.Token.idOf(JoinToken.hashOf(secret));
    try {
      byte[] sealed = cipher(Cipher.ENCRYPT_MODE, secret).doFinal(keys.getPrivate().getEncoded());
      return Base64.getEncoder().encodeToString(sealed)
          + " "
          + Chains.encode(certify(parent, name, keys.getPublic(), true, parent.root()));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has AES key wrap", e);
    }
  }

  /// Reverses [#createTokenAuthority].
  Issuer openTokenAuthority(String stored, String secret) throws PkiException {
    String[] parts = stored.split(" ", 2);
    if (parts.length < 2) {
      throw new PkiException(
          "this is not a signer token; create one with `verdigris join-token create --signer`");
    }
    try {
      PrivateKey key =
          parseKey(
              cipher(Cipher.DECRYPT_MODE, secret).doFinal(Base64.getDecoder().decode(parts[0])));
      return issuerOf(new Credentials(key, Chains.decode(parts[1])))
          .orElseThrow(() -> new PkiException("the token was created before the CA was replaced"));
    } catch (GeneralSecurityException | IllegalArgumentException damage) {
      throw new PkiException("the signer's record of the token is damaged; create another", damage);
    }
  }

  static PrivateKey parseKey(byte[] encoded) throws GeneralSecurityException {
    return KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(encoded));
  }

  /// Returns AES key wrap with padding (RFC 5649). The secret is random, so one hash derives the key.
  private static Cipher cipher(int mode, String secret) throws GeneralSecurityException {
    byte[] key = HexFormat.of().parseHex(JoinToken.hashOf("key wrap " + secret));
    var cipher = Cipher.getInstance("AES/KWP/NoPadding");
    cipher.init(mode, new SecretKeySpec(key, "AES"));
    return cipher;
  }
}
