package dev.verdigris.pki;

import dev.verdigris.admin.AdminHandler;
import dev.verdigris.component.Component;
import dev.verdigris.net.FailureReason;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.lifecycle.ReloadFailedException;
import dev.verdigris.pki.SigningKeys.Issuer;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.StoreException;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/// Executes the admin requests of a node. Thread-safe.
record PkiOperations(ManagedNode node, NodePki pki) {
  private static final System.Logger LOG = Component.logger(PkiOperations.class);
  private static final Duration ROTATION_TIMEOUT = Duration.ofMinutes(10);

  void handle(PkiRequest request, AdminHandler.Replies replies) throws Exception {
    switch (request) {
      case PkiRequest.CreateToken(TokenLimits limits, PkiRequest.Authority authority) -> {
        JoinToken token =
            signer()
                .createToken(
                    node.signerAddress(), limits, limits.addsSigners() ? root(authority) : null);
        LOG.log(
            Level.INFO,
            "created a join token id={0} uses={1} replace={2} signer={3}",
            token.id(),
            limits.uses() == TokenLimits.UNLIMITED ? "unlimited" : String.valueOf(limits.uses()),
            limits.replaces(),
            limits.addsSigners());
        if (limits.uses() == TokenLimits.UNLIMITED) {
          node.sync().synchronize(true);
        }
        replies.json(token.text());
      }
      case PkiRequest.ListTokens _ -> {
        for (Ledger.Token token : signer().tokens()) {
          replies.send(describe(token));
        }
      }
      case PkiRequest.RevokeToken(String id) -> {
        signer().revokeToken(id);
        LOG.log(Level.INFO, "revoked a join token id={0}", id);
        node.sync().synchronize(true);
        replies.log("revoked the join token " + id);
      }
      case PkiRequest.ListNodes _ -> {
        for (Ledger.Entry entry : nodes()) {
          replies.send(describe(entry));
        }
      }
      case PkiRequest.RevokeNode(String nameOrId) -> replies.log(revoke(nameOrId));
      case PkiRequest.Renew _ -> {
        node.renewOnRequest();
        replies.log(
            "the new certificate is valid until " + node.certificate().getNotAfter().toInstant());
      }
      case PkiRequest.AddSigner(PkiRequest.Authority authority) -> {
        if (node.signer().isEmpty() || !node.entry().root().equals(pki.currentPin())) {
          if (isToken(authority)) {
            node.becomeSigner(JoinToken.parse(authority.secret()));
          } else {
            node.becomeSigner(root(authority));
          }
          node.sync().synchronize(true);
        } else {
          replies.reportUnchanged();
        }
        replies.log("this node is a signer at " + node.signerAddress());
      }
      case PkiRequest.Rotate(PkiRequest.Authority authority) -> {
        rotate(authority);
        replies.log(
            "created "
                + Chains.nameOf(pki.trust().current())
                + ", whose key is in "
                + pki.files().authorityKey()
                + "; follow the rotation with `verdigris ca status`. If it ends with this CA, and"
                + " not with another signer's, back up that key and create new join tokens");
      }
      case PkiRequest.Status _ -> replies.send(status());
    }
  }

  /// Revokes the nodes with this name, if there are any, and returns a line for the operator.
  Optional<String> remove(String name) throws IOException {
    try {
      // Until a signer's record has arrived, the absence of a node proves nothing.
      return nodes().stream().anyMatch(each -> each.subject().name().equalsIgnoreCase(name))
              || pki.roster().signers("").isEmpty()
          ? Optional.of(revoke(name))
          : Optional.empty();
    } catch (PkiException
        | TlsException
        | GeneralSecurityException
        | ReloadFailedException failure) {
      String remedy = ". If all signers are lost, first run `ca add-signer --ca-key FILE`";
      throw new IOException(
          "cannot revoke its certificate: " + FailureReason.of(failure) + remedy, failure);
    }
  }

  private String revoke(String nameOrId)
      throws PkiException, TlsException, GeneralSecurityException, ReloadFailedException {
    Optional<Signer> local = node.signer();
    if (local.isPresent() && !node.subject().name().equalsIgnoreCase(nameOrId)) {
      LOG.log(Level.INFO, "revoked a node ids={0}", local.get().revoke(nameOrId, node.subject()));
    } else if (local.isPresent() && pki.roster().signers("").size() < 2) {
      throw new PkiException(
          "the only signer cannot revoke itself; add another with `verdigris ca add-signer`");
    } else {
      node.send(new SignerProtocol.Request.Revoke(nameOrId), List.of());
    }
    try {
      node.sync().synchronize(true);
    } catch (StoreException | SqliteException | TlsException failure) {
      throw new PkiException(
          "revoked "
              + nameOrId
              + " and notified the running members, but this node cannot store that yet: "
              + failure.getMessage()
              + "; confirm it with `verdigris members --role revoked` on another node",
          failure);
    }
    return "revoked " + nameOrId + "; each node disconnects it when the revocation arrives";
  }

  private void rotate(PkiRequest.Authority authority) throws Exception {
    Signer signer = signer();
    if (!pki.cluster().isReady()) {
      throw new PkiException(
          "this node has not caught up with its peers yet; try again when it is ready");
    }
    node.sync().synchronize(true); // adopts a rotation that has just arrived
    if (pki.trust().isRotating()) {
      requireAbandonedRotation();
    }
    Set<Endpoint> revoked = pki.roster().revokedMembers();
    if (!revoked.isEmpty()) {
      throw new PkiException(
          "the revoked nodes at "
              + revoked
              + " have not been declared down yet; try again in a minute. If this persists, another"
              + " node has not received the revocation: check each with `verdigris members --role"
              + " revoked`");
    }
    Set<Endpoint> unreported = pki.roster().unreported();
    if (!unreported.isEmpty()) {
      throw new PkiException(
          "the nodes at "
              + unreported
              + " have not reported their certificates, and could not follow a rotation: they have"
              + " just started, cannot write to their disks, or do not use [pki]");
    }
    Issuer parent =
        isToken(authority)
            ? signer.tokenAuthority(JoinToken.parse(authority.secret()).secret())
            : root(authority);
    pki.keys().rotate(parent, node.subject(), Instant.now());
    LOG.log(Level.INFO, "started a CA rotation name={0}", Chains.nameOf(pki.trust().current()));
    node.sync().synchronize(true);
  }

  /// A rotation cannot end if the signer with the new key is lost, so another signer may supersede it.
  private void requireAbandonedRotation() throws PkiException, TlsException {
    X509Certificate root = pki.trust().current();
    String inProgress = "a rotation is in progress; see `verdigris ca status`";
    if (pki.keys().root().filter(each -> each.root().equals(root)).isPresent()) {
      throw new PkiException(inProgress);
    }
    Instant start = root.getNotAfter().toInstant().minus(Enrollment.AUTHORITY_LIFETIME);
    if (Duration.between(start, Instant.now()).abs().compareTo(ROTATION_TIMEOUT) < 0) {
      throw new PkiException(
          inProgress
              + ". If the signer that started it is lost, try again after "
              + start.plus(ROTATION_TIMEOUT));
    }
  }

  private static boolean isToken(PkiRequest.Authority authority) {
    return authority.secret().startsWith(JoinToken.PREFIX);
  }

  private Issuer root(PkiRequest.Authority authority) throws PkiException, TlsException {
    if (authority.secret().isEmpty()) {
      return pki.keys().requireRoot();
    }
    try {
      return pki.keys()
          .rootWith(SigningKeys.parseKey(Base64.getDecoder().decode(authority.secret())))
          .orElseThrow(
              () -> new PkiException("the key is not that of a CA in " + pki.files().authority()));
    } catch (GeneralSecurityException | IllegalArgumentException _) {
      throw new PkiException(
          "the key is not that of a CA which `verdigris init` or `verdigris ca rotate` created");
    }
  }

  private Signer signer() throws PkiException, TlsException {
    Optional<Signer> local = node.signer();
    if (local.isEmpty()) {
      throw new PkiException(
          "this node is not a signer; run the command on one of "
              + pki.roster().signers("").stream().map(each -> each.subject().name()).toList()
              + ", or on the first host");
    }
    return local.get();
  }

  private List<Ledger.Entry> nodes() throws TlsException {
    return node.signer().map(Signer::nodes).orElseGet(pki.cluster()::nodes).stream()
        .sorted(Comparator.comparing(each -> each.subject().name()))
        .toList();
  }

  private CaStatusReply status() throws TlsException {
    var roster = new Roster(nodes(), pki.cluster().running(), pki.revocations());
    String current = pki.currentPin();
    boolean wasRotated = TrustStore.generation(pki.trust().current()) > 1;
    Function<Ledger.Entry, CaStatusReply.Node> summary =
        each -> new CaStatusReply.Node(each.subject().name(), roster.isUp(each));
    return new CaStatusReply(
        Chains.nameOf(pki.trust().current()),
        pki.trust().current().getNotAfter().toInstant().toString(),
        pki.trust().isRotating(),
        pki.keys().root().isPresent(),
        roster.nodes().stream().filter(each -> each.signer() != null).map(summary).toList(),
        roster.nodes().stream()
            .filter(each -> wasRotated && !each.root().equals(current))
            .map(summary)
            .toList(),
        roster.unreported().stream().map(Endpoint::toString).sorted().toList());
  }

  private static JoinTokenReply describe(Ledger.Token token) {
    return new JoinTokenReply(
        token.id(),
        token.expires().truncatedTo(ChronoUnit.SECONDS).toString(),
        token.isUnlimited() ? null : Long.valueOf(token.usesLeft()),
        token.replaces(),
        !token.authority().isEmpty());
  }

  private CertifiedNodeReply describe(Ledger.Entry entry) {
    return new CertifiedNodeReply(
        entry.subject().name(),
        entry.id(),
        entry.endpoint().toString(),
        entry.expires().toString(),
        pki.revocations().isRevoked(entry.id()),
        entry.signer() != null,
        Lifetimes.isUnattended(entry.id()));
  }

  /// Returns the role of each node by its name. A revoked node yields to a successor with the same
  /// name.
  Map<String, String> roles() throws TlsException {
    var roles = new TreeMap<String, String>();
    for (Ledger.Entry entry : nodes()) {
      String name = entry.subject().name();
      if (pki.revocations().isRevoked(entry.id())) {
        roles.putIfAbsent(name, "revoked");
      } else if (entry.signer() != null) {
        roles.put(name, "signer");
      } else {
        roles.put(name, Lifetimes.isUnattended(entry.id()) ? "unattended" : "member");
      }
    }
    return roles;
  }
}
