package dev.verdigris.pki;

import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.net.tls.CertificateNames;
import dev.verdigris.net.tls.Credentials;
import dev.verdigris.net.tls.NodeSubject;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.pki.SigningKeys.Issuer;
import java.math.BigInteger;
import java.security.PublicKey;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides which tokens and nodes are valid, and signs certificates and revocations. Thread-safe.
final class Signer {
  /// The common name of the certificate that identifies a signer. No node can have this name.
  static final String SERVICE_NAME = "Verdigris signer";

  static final String REJOIN = "; run `verdigris join --force` with a new token";

  private static final int TOKEN_ADDRESSES = 5;

  /// How long after its admission a node keeps its name although it is down: until its first start,
  /// and afterwards, when it may be restarting with a snapshot or its final configuration.
  static final Duration UNSTARTED_GRACE = Duration.ofMinutes(5);

  static final Duration STARTED_GRACE = Duration.ofMinutes(1);

  /// @param serial see [CertificateAuthority#revokeNode]
  private record Revocation(String id, @Nullable BigInteger serial, Instant until) {}

  private final NodePki pki;
  private final NodeSubject self;
  private final Registry registry; // guarded by this, like the next two fields
  private @Nullable Credentials service;
  private @Nullable Issuer serviceIssuer;
  private final InstantSource clock;
  private final Runnable onRevocation;
  private volatile Duration lifetime = PkiConfig.CERTIFICATE_LIFETIME;

  /// @param onRevocation must not block
  Signer(NodePki pki, NodeSubject self, InstantSource clock, Runnable onRevocation)
      throws PkiException {
    this.pki = pki;
    this.self = self;
    this.clock = clock;
    this.onRevocation = onRevocation;
    this.registry = new Registry(pki.files(), pki.trust(), pki.revocations(), pki.cluster(), clock);
  }

  /// Sets how long future certificates are valid.
  void setLifetime(Duration next) {
    lifetime = next;
  }

  /// Returns the CA with which this node signs.
  Issuer issuer() throws PkiException, TlsException {
    if (pki.revocations().isRevoked(self.id())) {
      throw new PkiException(PkiException.Kind.UNREACHABLE, "this signer was revoked", null);
    }
    return pki.keys()
        .issuer()
        .orElseThrow(() ->
            new PkiException(
                "this signer has no key under the current CA; run `verdigris ca add-signer`"));
  }

  /// Returns the listener's credentials, whose chain has a certificate with the root's key.
  synchronized Credentials serviceCredentials() throws PkiException, TlsException {
    Issuer issuer = issuer();
    if (!issuer.root().equals(pki.trust().current())
        && pki.revocations().isRevoked(pki.trust().retirementId())) {
      throw new PkiException("this signer's CA was retired");
    }
    if (service == null
        || !issuer.equals(serviceIssuer)
        || service.certificate().getNotBefore().toInstant().isAfter(Instant.now())) {
      Credentials own =
          issuer
              .authority()
              .issuingFor(Enrollment.AUTHORITY_LIFETIME)
              .issueService(SERVICE_NAME, Instant.now());
      List<X509Certificate> chain = Chains.concat(own.chain(), issuer.path());
      boolean hasRootKey = !pki.trust().crossChain(issuer.root()).isEmpty();
      service =
          new Credentials(
              own.key(), hasRootKey ? chain : Chains.concat(chain, List.of(issuer.root())));
      serviceIssuer = issuer;
    }
    return service;
  }

  /// @param client the chain whose key the client has proven to have; not yet validated
  Grant respond(SignerProtocol.Request request, List<X509Certificate> client)
      throws PkiException, TlsException {
    return switch (request) {
      case SignerProtocol.Request.Join join -> join(join, client);
      case SignerProtocol.Request.Renew(int port, PublicKey key) ->
          grant(renew(client, port, key), List.of(), List.of(), List.of());
      case SignerProtocol.Request.Status _ -> status(client);
      case SignerProtocol.Request.Promote promote ->
          grant(List.of(), List.of(), List.of(), promote(authenticate(client), promote));
      case SignerProtocol.Request.Revoke(String nameOrId) ->
          grant(
              List.of(),
              pki.revocations().listsFor(revoke(nameOrId, authenticate(client))),
              List.of(),
              List.of());
    };
  }

  private Grant grant(
      List<X509Certificate> chain,
      List<X509CRL> lists,
      List<Endpoint> peers,
      List<X509Certificate> signerChain) {
    return new Grant(
        chain,
        lists,
        peers,
        signerChain,
        pki.trust().roots(),
        pki.trust().rotations(),
        pki.cluster().id());
  }

  /// Needs no certificate, because the response has only public information.
  private Grant status(List<X509Certificate> client) {
    var ids = new ArrayList<>(List.of(pki.trust().retirementId()));
    client.stream().findFirst().flatMap(NodeSubject::of).ifPresent(node -> ids.add(node.id()));
    return grant(
        List.of(),
        pki.revocations().listsFor(ids),
        client.isEmpty() ? ownEndpoint() : List.of(),
        List.of());
  }

  private List<Endpoint> ownEndpoint() {
    return nodes().stream()
        .filter(each -> each.subject().equals(self))
        .map(Ledger.Entry::endpoint)
        .toList();
  }

  /// Returns the node that a chain identifies. A certificate under a retired root counts only if it
  /// is the one on record, because that root's key may have been stolen.
  private synchronized NodeSubject authenticate(List<X509Certificate> chain) throws PkiException {
    if (chain.isEmpty()) {
      throw new PkiException("this request requires the node's current certificate");
    }
    X509Certificate certificate = chain.getFirst();
    Optional<X509Certificate> root = Chains.rootOf(chain, pki.trust().allRoots());
    NodeSubject node =
        root.flatMap(_ -> NodeSubject.of(certificate))
            .orElseThrow(
                () -> new PkiException("the certificate is not that of a node of this cluster"));
    if (pki.revocations().isRevoked(node.id())) {
      throw new PkiException("the node " + node.name() + " was revoked");
    }
    if (certificate.getNotAfter().toInstant().isBefore(clock.instant())) {
      throw new PkiException("the certificate of " + node.name() + " has expired" + REJOIN);
    }
    String key = Digests.pin(certificate);
    if (!pki.trust().roots().contains(root.orElseThrow())
        && registry.nodes().stream()
            .noneMatch(each -> each.subject().equals(node) && each.key().equals(key))) {
      throw new PkiException(
          "the CA that issued the certificate of " + node.name() + " was replaced" + REJOIN);
    }
    return node;
  }

  synchronized void clearLedger() throws TlsException {
    registry.clear();
  }

  synchronized List<Ledger.Entry> nodes() {
    return registry.nodes();
  }

  synchronized List<Ledger.Token> tokens() throws PkiException, TlsException {
    return registry.tokens(TrustStore.generation(issuer().root()), _ -> true);
  }

  /// @param address where new hosts reach this signer
  /// @param root the CA for a token that adds signers; null to use the key in the directory
  synchronized JoinToken createToken(Endpoint address, TokenLimits limits, @Nullable Issuer root)
      throws PkiException, TlsException {
    X509Certificate pinned = issuer().root();
    String secret = Digests.random(JoinToken.SECRET_BYTES);
    String authority =
        limits.addsSigners()
            ? pki.keys()
                .createTokenAuthority(root == null ? pki.keys().requireRoot() : root, secret)
            : "";
    var token =
        new Ledger.Token(
            JoinToken.hashOf(secret),
            clock.instant().plus(limits.lifetime()),
            limits.uses(),
            TrustStore.generation(pinned),
            limits.replaces(),
            authority);
    registry.add(token);
    Stream<Endpoint> others =
        token.isUnlimited()
            ? registry.roster().signers(pki.currentPin()).stream()
                .flatMap(each -> Stream.ofNullable(each.signer()))
            : Stream.empty();
    return new JoinToken(
        Stream.concat(Stream.of(address), others).distinct().limit(TOKEN_ADDRESSES).toList(),
        Digests.pin(pinned),
        secret);
  }

  synchronized void revokeToken(String id) throws PkiException, TlsException {
    Ledger.Token token =
        tokens().stream()
            .filter(each -> each.id().equals(id))
            .findAny()
            .orElseThrow(() ->
                new PkiException(
                    "no active join token has this ID; see `verdigris join-token list`"));
    if (token.isUnlimited()) {
      revoke(
          List.of(
              new Revocation(Registry.revocationId(token), null, Lifetimes.revocationEnd(token))));
    }
    registry.remove(token);
  }

  private Ledger.Token token(String secret) throws PkiException, TlsException {
    String hash = JoinToken.hashOf(secret);
    Optional<Ledger.Token> found =
        registry
            .tokens(TrustStore.generation(issuer().root()), Ledger.Token.idOf(hash)::equals)
            .stream()
            .filter(each -> each.hash().equals(hash))
            .findAny();
    if (found.isEmpty() || found.get().isUnlimited()) {
      requireReady(); // the token, or its revocation, may not have arrived yet
    }
    return found.orElseThrow(() ->
        new PkiException(
            "the join token has expired, is used up, was revoked or is limited to another"
                + " signer; create another on a signer with `verdigris join-token create`"));
  }

  private void requireReady() throws PkiException {
    if (!pki.cluster().isReady()) {
      throw new PkiException(
          PkiException.Kind.DEFERRED, "the signer has not caught up with its peers yet", null);
    }
  }

  /// Returns the CA of a signer token.
  synchronized Issuer tokenAuthority(String secret) throws PkiException, TlsException {
    return pki.keys().openTokenAuthority(token(secret).authority(), secret);
  }

  /// Uses a token once, and certifies a new node. A rejected request does not use the token.
  private synchronized Grant join(SignerProtocol.Request.Join request, List<X509Certificate> client)
      throws PkiException, TlsException {
    Ledger.Token token = token(request.secret());
    Applicant applicant = request.applicant();
    boolean isUnattended = token.isUnlimited() && token.authority().isEmpty();
    var subject = new NodeSubject(applicant.name(), Lifetimes.newNodeId(isUnattended));
    List<X509Certificate> signerChain = List.of();
    if (!token.authority().isEmpty()) {
      signerChain =
          pki.keys().certifySigner(tokenAuthority(request.secret()), subject, request.signerKey());
    }
    Roster roster = registry.roster();
    boolean hasMoved = hasMoved(applicant, client, roster);
    if (token.replaces() && !hasMoved) {
      requireNoRecentNamesake(applicant, roster);
    }
    claimName(applicant, token.replaces() || hasMoved, roster);
    List<X509Certificate> chain = certify(subject, applicant.endpoint(), request.key());
    registry.add(entry(chain, applicant.endpoint().port()));
    registry.use(token);
    return grant(
        chain, pki.revocations().lists(), roster.bootstrapPeers(applicant.endpoint()), signerChain);
  }

  /// Returns whether the client is the only node with the applicant's name, at another address.
  private boolean hasMoved(Applicant applicant, List<X509Certificate> client, Roster roster) {
    NodeSubject previous;
    try {
      previous = authenticate(client);
    } catch (PkiException _) {
      return false; // a new host
    }
    return roster.named(applicant.name()).stream()
            .allMatch(each ->
                each.subject().equals(previous) && !each.endpoint().equals(applicant.endpoint()))
        && previous.name().equalsIgnoreCase(applicant.name());
  }

  /// A node that was just admitted is not down: it is about to start. One with the applicant's address
  /// is the same host, or has been replaced by it.
  private void requireNoRecentNamesake(Applicant applicant, Roster roster) throws PkiException {
    for (Ledger.Entry holder : roster.named(applicant.name())) {
      Instant issued = holder.expires().minus(Lifetimes.ofCertificate(holder.id(), lifetime));
      Duration grace = holder.actor().isEmpty() ? UNSTARTED_GRACE : STARTED_GRACE;
      // The time is in the future if another signer's clock is ahead.
      if (!holder.endpoint().equals(applicant.endpoint())
          && !roster.isUp(holder)
          && Duration.between(issued, clock.instant()).abs().compareTo(grace) < 0) {
        throw new PkiException(
            PkiException.Kind.DEFERRED,
            "the node at %s was just admitted with the name %s, and may start until %s; if that is another host, choose another name with --name"
                .formatted(holder.endpoint(), applicant.name(), issued.plus(grace)),
            null);
      }
    }
  }

  private void claimName(Applicant applicant, boolean replaces, Roster roster)
      throws PkiException, TlsException {
    List<Ledger.Entry> holders = roster.named(applicant.name());
    for (Ledger.Entry holder : holders) {
      String taken =
          "the node at " + holder.endpoint() + " already has the name " + applicant.name();
      if (replaces) {
        requireReady();
        if (roster.isUp(holder)) {
          throw new PkiException(
              PkiException.Kind.DEFERRED,
              taken + ", and is not down; if that is another host, choose another name with --name",
              null);
        }
      } else if (!holder.endpoint().equals(applicant.endpoint())) {
        throw new PkiException(
            taken
                + "; choose another with --name, revoke that node with `verdigris node revoke`, or"
                + " use a token that was created with --replace");
      }
    }
    if (replaces && !holders.isEmpty()) {
      revoke(revocationsOf(holders));
      holders.forEach(each -> pki.cluster().remove(each.actor()));
    }
  }

  /// Certifies a new key for the same node and host. The signer need not know the node.
  private synchronized List<X509Certificate> renew(
      List<X509Certificate> current, int port, PublicKey key) throws PkiException, TlsException {
    return certify(
        authenticate(current), Endpoint.of(CertificateNames.of(current.getFirst()), port), key);
  }

  /// Certifies a key for the signer's own node, even if its certificate has expired.
  synchronized List<X509Certificate> certifySelf(Endpoint endpoint, PublicKey key)
      throws PkiException, TlsException {
    List<X509Certificate> chain = certify(self, endpoint, key);
    if (registry.nodes().stream().noneMatch(each -> each.subject().equals(self))) {
      registry.add(entry(chain, endpoint.port()));
    }
    return chain;
  }

  private List<X509Certificate> certify(NodeSubject subject, Endpoint endpoint, PublicKey key)
      throws PkiException, TlsException {
    Issuer issuer = issuer();
    X509Certificate issued =
        issuer
            .authority()
            .issuingFor(Lifetimes.ofCertificate(subject.id(), lifetime))
            .certifyNode(subject, endpoint.certificateNames(), key, clock.instant());
    return Chains.concat(List.of(issued), issuer.path());
  }

  private Ledger.Entry entry(List<X509Certificate> chain, int port)
      throws PkiException, TlsException {
    return Ledger.Entry.of(chain.getFirst(), port, Digests.pin(issuer().root()), "", null);
  }

  /// Returns the statement with which a signer asks for an intermediate under a new root.
  static String promotionText(PublicKey key) {
    return "promote " + Digests.sha256(key.getEncoded());
  }

  /// Certifies an intermediate CA for a node that has a signer token, or was a signer before a rotation.
  private synchronized List<X509Certificate> promote(
      NodeSubject node, SignerProtocol.Request.Promote request) throws PkiException, TlsException {
    if (!request.secret().isEmpty()) {
      Ledger.Token token = token(request.secret());
      Issuer parent = tokenAuthority(request.secret());
      registry.use(token);
      return pki.keys().certifySigner(parent, node, request.key());
    }
    if (SignedText.verify(request.proof(), pki.trust().roots())
        .filter(signed -> signed.text().equals(promotionText(request.key())))
        .flatMap(signed -> SigningKeys.ownerOf(signed.chain().getFirst()))
        .filter(node.id()::equals)
        .isEmpty()) {
      throw new PkiException("the node " + node.name() + " is not a signer");
    }
    Issuer root =
        pki.keys()
            .root()
            .filter(each -> each.root().equals(pki.trust().current()))
            .orElseThrow(() -> new PkiException("this signer does not have the key of the new CA"));
    return pki.keys().certifySigner(root, node, request.key());
  }

  /// Revokes the node with an ID, or all nodes with a name, and returns their IDs. Idempotent.
  ///
  /// @param requester any node but this one may revoke only itself and nodes that are down
  synchronized List<String> revoke(String nameOrId, NodeSubject requester)
      throws PkiException, TlsException {
    List<Ledger.Entry> matches =
        registry.nodes().stream()
            .filter(each ->
                each.subject().name().equalsIgnoreCase(nameOrId) || each.id().equals(nameOrId))
            .toList();
    List<Revocation> revocations =
        matches.isEmpty() && requester.equals(self) && Lifetimes.NODE_ID.matcher(nameOrId).matches()
            ? List.of(new Revocation(nameOrId, null, Lifetimes.FOREVER))
            : revocationsOf(matches);
    List<String> ids = revocations.stream().map(Revocation::id).toList();
    if (ids.isEmpty()) {
      throw new PkiException(
          "no node has the name or ID " + nameOrId + "; see `verdigris members`");
    }
    if (ids.contains(self.id())) {
      throw new PkiException("a signer cannot revoke itself; run the command on another signer");
    }
    if (!requester.equals(self)) {
      requireReady();
      Roster roster = registry.roster();
      for (Ledger.Entry each : matches) {
        if (roster.nodes().contains(each)
            && roster.isUp(each)
            && !each.subject().equals(requester)) {
          throw new PkiException(
              "the node " + nameOrId + " is not down; to revoke it, run the command on a signer");
        }
      }
    }
    revoke(revocations);
    return ids;
  }

  private List<Revocation> revocationsOf(List<Ledger.Entry> nodes) {
    Instant now = clock.instant();
    return nodes.stream()
        .map(n -> new Revocation(n.id(), n.serial(), Lifetimes.revocationEnd(n, lifetime, now)))
        .toList();
  }

  private void revoke(List<Revocation> revocations) throws PkiException, TlsException {
    Instant now = clock.instant();
    RevocationStore known = pki.revocations();
    List<Revocation> added =
        revocations.stream().filter(each -> !known.isRevoked(each.id())).toList();
    if (!added.isEmpty()
        && known.byId().size() - known.endedIds(now).size() + added.size()
            > RevocationStore.NODES_MAX) {
      throw new PkiException(
          RevocationStore.NODES_MAX
              + " nodes are revoked, which is the limit; block this node in the firewall until"
              + " older revocations have ended");
    }
    CertificateAuthority authority = issuer().authority();
    known.add(
        added.stream()
            .map(each -> authority.revokeNode(each.id(), each.serial(), now, each.until()))
            .toList());
    onRevocation.run();
  }

  /// Exchanges tokens and nodes with the records, and ends a rotation once every running member has
  /// switched to the new root.
  synchronized void synchronize() throws PkiException, TlsException {
    Issuer issuer = issuer();
    registry.synchronize(issuer.credentials());
    if (pki.trust().isRotating() && registry.roster().haveAllSwitchedTo(pki.currentPin())) {
      X509CRL retirement =
          issuer
              .authority()
              .revokeNode(pki.trust().retirementId(), null, clock.instant(), Lifetimes.FOREVER);
      pki.revocations().add(List.of(retirement));
    }
  }
}
