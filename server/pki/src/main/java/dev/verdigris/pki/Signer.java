package dev.verdigris.pki;

import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.net.tls.CertificateNames;
import dev.verdigris.net.tls.Credentials;
import dev.verdigris.net.tls.NodeSubject;
import dev.verdigris.net.tls.TlsException;
import java.math.BigInteger;
import java.security.PublicKey;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Decides which tokens and nodes are valid, and signs certificates and revocations.
///
/// Every decision is on disk before its result is returned. Only this node accepts tokens, so
/// neither a partition nor a crash lets a token exceed its limit. Thread-safe.
final class Signer {
  /// The common name of the certificate that identifies the signer. No node can have this name.
  static final String SERVICE_NAME = "Verdigris signer";

  /// At these limits, new tokens and new nodes are rejected.
  static final int TOKENS_MAX = 1_000;

  static final int NODES_MAX = 10_000;

  static final int ID_BYTES = 8;

  private static final int BOOTSTRAP_PEERS = 3;
  private static final Pattern NODE_ID = Pattern.compile("[0-9a-f]{" + 2 * ID_BYTES + "}");

  private final PkiFiles files;
  private final CertificateAuthority authority;
  private final RevocationStore revocations;
  private final InstantSource clock;
  private volatile Duration lifetime = PkiConfig.CERTIFICATE_LIFETIME;
  private Ledger ledger; // guarded by this

  Signer(PkiFiles files, RevocationStore revocations, InstantSource clock)
      throws TlsException, PkiException {
    this.files = files;
    this.authority = CertificateAuthority.load(files.authority(), files.authorityKey());
    this.revocations = revocations;
    this.clock = clock;
    this.ledger = Ledger.read(files.ledger());
  }

  /// Sets how long future certificates are valid.
  void setLifetime(Duration next) {
    lifetime = next;
  }

  /// Returns new credentials for the signer's listener, with the CA's certificate in the chain.
  Credentials serviceCredentials() {
    Credentials own =
        authority
            .issuingFor(Enrollment.AUTHORITY_LIFETIME)
            .issueService(SERVICE_NAME, clock.instant());
    return new Credentials(own.key(), List.of(own.certificate(), authorityCertificate()));
  }

  X509Certificate authorityCertificate() {
    return authority.credentials().certificate();
  }

  /// Returns the usable tokens and the nodes with unexpired certificates.
  synchronized Ledger ledger() {
    return ledger.validAt(clock.instant());
  }

  /// @param address where new hosts reach this signer
  synchronized JoinToken createToken(Endpoint address, TokenLimits limits)
      throws PkiException, TlsException {
    if (ledger().tokens().size() >= TOKENS_MAX) {
      throw new PkiException(
          TOKENS_MAX + " join tokens are active, which is the limit; revoke some of them");
    }
    String secret = Digests.random(JoinToken.SECRET_BYTES);
    Instant expires = clock.instant().plus(limits.lifetime());
    save(ledger.with(new Ledger.Token(JoinToken.hashOf(secret), expires, limits.uses())));
    return new JoinToken(address, Digests.pin(authorityCertificate()), secret);
  }

  synchronized void revokeToken(String id) throws PkiException, TlsException {
    Ledger valid = ledger();
    List<Ledger.Token> others =
        valid.tokens().stream().filter(each -> !each.id().equals(id)).toList();
    if (others.size() == valid.tokens().size()) {
      throw new PkiException("no active join token has this ID; see `verdigris join-token list`");
    }
    save(new Ledger(others, valid.nodes()));
  }

  /// Uses a token once, and certifies a new node. A rejected request does not use the token.
  synchronized Grant join(String secret, Applicant applicant, PublicKey key)
      throws PkiException, TlsException {
    String hash = JoinToken.hashOf(secret);
    Ledger.Token token =
        ledger().tokens().stream()
            .filter(each -> each.hash().equals(hash))
            .findAny()
            .orElseThrow(
                () ->
                    new PkiException(
                        "the join token has expired, is used up or was revoked; create another on"
                            + " the signer with `verdigris join-token create`"));
    return admit(
        ledger.with(new Ledger.Token(hash, token.expires(), token.usesLeft() - 1)), applicant, key);
  }

  /// Certifies the signer's own node.
  synchronized Grant admitSelf(Applicant applicant, PublicKey key)
      throws PkiException, TlsException {
    return admit(ledger, applicant, key);
  }

  private Grant admit(Ledger base, Applicant applicant, PublicKey key)
      throws PkiException, TlsException {
    List<Ledger.Entry> others =
        ledger().nodes().stream()
            .filter(each -> !revocations.isRevoked(each.subject()))
            .filter(each -> !each.endpoint().equals(applicant.endpoint()))
            .toList();
    for (Ledger.Entry other : others) {
      if (other.subject().name().equalsIgnoreCase(applicant.name())) {
        throw new PkiException(
            "the node at "
                + other.endpoint()
                + " already has the name "
                + applicant.name()
                + "; choose another with --name, or revoke that node with `verdigris node revoke`");
      }
    }
    if (ledger().nodes().size() >= NODES_MAX) {
      throw new PkiException(NODES_MAX + " nodes have unexpired certificates, which is the limit");
    }
    var subject = new NodeSubject(applicant.name(), Digests.random(ID_BYTES));
    return new Grant(
        certify(base, subject, applicant.endpoint(), key),
        revocations.lists(),
        others.stream().map(Ledger.Entry::endpoint).distinct().limit(BOOTSTRAP_PEERS).toList());
  }

  /// Certifies a new key for the same node and host. The ledger need not know the node, so a signer
  /// can be rebuilt from the CA's key alone.
  ///
  /// @param current a certificate of this CA, whose key the caller has proven to have
  /// @param port the node's gossip port
  synchronized X509Certificate renew(X509Certificate current, int port, PublicKey key)
      throws PkiException, TlsException {
    NodeSubject subject =
        NodeSubject.of(current)
            .orElseThrow(() -> new PkiException("the certificate is not that of a joined node"));
    if (revocations.isRevoked(subject)) {
      throw new PkiException("the node " + subject.name() + " was revoked");
    }
    if (current.getNotAfter().toInstant().isBefore(clock.instant())) {
      throw new PkiException(
          "the certificate of "
              + subject.name()
              + " has expired; run `verdigris join --force` with a new token");
    }
    return certify(ledger, subject, Endpoint.of(CertificateNames.of(current), port), key);
  }

  /// Returns the same certificate, with the list that revokes its node if there is one.
  Grant status(X509Certificate current) {
    List<X509CRL> lists =
        NodeSubject.of(current).map(node -> revocations.byNode().get(node.id())).stream().toList();
    return new Grant(current, lists, List.of());
  }

  /// Certifies a new key for the signer's own node, even if its certificate has expired.
  synchronized X509Certificate renewSelf(X509Certificate current, int port, PublicKey key)
      throws TlsException {
    return certify(
        ledger,
        NodeSubject.of(current).orElseThrow(),
        Endpoint.of(CertificateNames.of(current), port),
        key);
  }

  private X509Certificate certify(
      Ledger base, NodeSubject subject, Endpoint endpoint, PublicKey key) throws TlsException {
    X509Certificate issued =
        authority
            .issuingFor(lifetime)
            .certifyNode(subject, endpoint.certificateNames(), key, clock.instant());
    save(
        base.with(
            new Ledger.Entry(
                subject, endpoint, issued.getSerialNumber(), issued.getNotAfter().toInstant())));
    return issued;
  }

  /// Revokes the node with an ID, or all nodes with a name, and returns their IDs. Idempotent.
  ///
  /// @param self the signer's own node, which cannot be revoked
  synchronized List<String> revoke(String nameOrId, NodeSubject self)
      throws PkiException, TlsException {
    var serials = new LinkedHashMap<String, @Nullable BigInteger>();
    for (Ledger.Entry each : ledger().nodes()) {
      if (each.subject().name().equalsIgnoreCase(nameOrId)
          || each.subject().id().equals(nameOrId)) {
        serials.put(each.subject().id(), each.serial());
      }
    }
    if (serials.isEmpty() && NODE_ID.matcher(nameOrId).matches()) {
      serials.put(nameOrId, null);
    }
    if (serials.isEmpty()) {
      throw new PkiException(
          "no node has the name or ID " + nameOrId + "; see `verdigris node list`");
    }
    if (serials.containsKey(self.id())) {
      throw new PkiException(
          "the signer cannot revoke itself, because it has the CA's key; see"
              + " docs/operations/certificates.md");
    }
    var lists = new ArrayList<X509CRL>();
    serials.forEach(
        (id, serial) -> {
          if (!revocations.byNode().containsKey(id)) {
            lists.add(authority.revokeNode(id, serial, clock.instant()));
          }
        });
    if (revocations.byNode().size() + lists.size() > RevocationStore.NODES_MAX) {
      throw new PkiException(
          RevocationStore.NODES_MAX + " nodes are revoked, which is the limit; replace the CA");
    }
    revocations.add(lists);
    return List.copyOf(serials.keySet());
  }

  private void save(Ledger next) throws TlsException {
    Ledger valid = next.validAt(clock.instant());
    valid.write(files.ledger());
    ledger = valid;
  }
}
