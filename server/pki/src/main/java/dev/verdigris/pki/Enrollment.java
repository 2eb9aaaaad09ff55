package dev.verdigris.pki;

import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.net.tls.CertificateFiles;
import dev.verdigris.net.tls.CertificateNames;
import dev.verdigris.net.tls.Credentials;
import dev.verdigris.net.tls.NodeSubject;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.files.FileProblem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Predicate;

/// Creates the keys and certificates of a new node. Each node's keys are generated on its host, and
/// are never sent.
public final class Enrollment {
  public static final String REVOKED =
      "this host's node was revoked; add --force to `verdigris join` to join as a new node"
          + (System.getenv("KUBERNETES_SERVICE_HOST") == null
              ? ", and --name if another host has replaced it under the same name"
              : ". On Kubernetes, delete the pod's volume or host directory, and then the pod");

  static final Duration AUTHORITY_LIFETIME = Duration.ofDays(20 * 365);

  /// @param signer the one that admitted the node
  /// @param peers running members
  public record Admission(Endpoint signer, List<Endpoint> peers, int clusterId) {}

  /// The state of the certificate in a directory.
  public enum Membership {
    NONE,
    VALID,
    EXPIRED,
    REVOKED
  }

  private Enrollment() {}

  /// Creates a CA and the first node's certificates in an existing directory, and returns a token for
  /// further nodes. They reach the signer on the TCP port with the number of its gossip port.
  public static JoinToken init(PkiFiles files, Applicant first, TokenLimits limits)
      throws PkiException, TlsException {
    var authority =
        CertificateAuthority.create(
            CertificateAuthority.ROOT_NAME,
            TrustStore.VALID_FROM,
            Instant.now().plus(AUTHORITY_LIFETIME));
    return init(files, first, limits, new LostCluster(authority, List.of(), List.of()));
  }

  /// Does the same with the CA of a cluster whose nodes are all lost, and revokes those nodes.
  public static JoinToken init(
      PkiFiles files, Applicant first, TokenLimits limits, LostCluster lost)
      throws PkiException, TlsException {
    Credentials root = lost.authority().credentials();
    root.save(files.authority(), files.authorityKey(), CertificateFiles.Existing.FAIL);
    TrustStore.create(files, root.chain(), lost.rotations());
    CertificateFiles.writeRevocations(files.revocations(), lost.revocations(Instant.now()));
    NodePki pki = NodePki.open(files, new Cluster.Unstarted(first.endpoint()));
    var self = new NodeSubject(first.name(), Lifetimes.newNodeId(false));
    var signer = new Signer(pki, self, InstantSource.system(), () -> {});
    pki.keys().createIntermediate(pki.keys().requireRoot(), self);
    KeyPair keys = CertificateAuthority.newLeafKeys();
    CertificateFiles.writeChainAndKey(
        files.node(), signer.certifySelf(first.endpoint(), keys.getPublic()), keys.getPrivate());
    return signer.createToken(first.endpoint(), limits, null);
  }

  public static Membership membership(PkiFiles files) throws PkiException, TlsException {
    if (!Files.exists(files.node())) {
      return Membership.NONE;
    }
    X509Certificate certificate = files.loadNode().certificate();
    if (new RevocationStore(files).isRevoked(subjectOf(files, certificate).id())) {
      return Membership.REVOKED;
    }
    return certificate.getNotAfter().toInstant().isBefore(Instant.now())
        ? Membership.EXPIRED
        : Membership.VALID;
  }

  /// Returns the name and host in a node's present certificate.
  public static Applicant applicantOf(PkiFiles files, int gossipPort)
      throws PkiException, TlsException {
    X509Certificate certificate = files.loadNode().certificate();
    return new Applicant(
        subjectOf(files, certificate).name(),
        Endpoint.of(CertificateNames.of(certificate), gossipPort));
  }

  static NodeSubject subjectOf(PkiFiles files, X509Certificate certificate) throws PkiException {
    return NodeSubject.of(certificate)
        .orElseThrow(() ->
            new PkiException(
                files.node()
                    + " was not created by `verdigris init` or `verdigris join`; remove [pki]"
                    + " to use your own certificates"));
  }

  /// Checks that a token is for the cluster of the CA in the directory, if there is one. If the token's
  /// root is unknown, this asks a signer for the rotations that the host has missed.
  public static void requireSameCluster(PkiFiles files, JoinToken token, Path database)
      throws PkiException, TlsException {
    if (!isSameCluster(files, token)) {
      throw new PkiException(
          """
          the token belongs to another cluster than %s; to join that cluster, stop the node, and \
          move %s and all files %3$s* to another directory, including %3$s-discovery, which has \
          its services\
          """
              .formatted(files.authority(), files.directory(), database));
    }
  }

  private static boolean isSameCluster(PkiFiles files, JoinToken token)
      throws PkiException, TlsException {
    if (!Files.exists(files.authority())) {
      return true;
    }
    var trust = new TrustStore(files);
    Predicate<X509Certificate> isPinned = root -> Digests.pin(root).equals(token.pin());
    if (trust.allRoots().stream().noneMatch(isPinned)) {
      trust.adopt(
          SignerClient.of(token)
              .send(token.signers(), new SignerProtocol.Request.Status())
              .grant()
              .rotations());
    }
    return trust.allRoots().stream().anyMatch(isPinned);
  }

  /// Returns the addresses whose route may select a new node's own address. Of several, that is the one
  /// at which a signer responds, because a dead one may be on another network. Does not use the token.
  public static List<Endpoint> usableAddresses(JoinToken token) throws PkiException {
    List<Endpoint> all = token.signers().stream().flatMap(each -> each.resolve().stream()).toList();
    return all.size() == 1
        ? all
        : List.of(
            SignerClient.of(token)
                .send(token.signers(), new SignerProtocol.Request.Status())
                .address());
  }

  /// Checks that this host could accept a signer as its peer. Does not use the token.
  public static void requireResolvableSigner(JoinToken token) throws PkiException {
    Grant status =
        SignerClient.of(token).send(token.signers(), new SignerProtocol.Request.Status()).grant();
    for (Endpoint signer : status.peers()) {
      if (signer.resolve().isEmpty()) {
        throw new PkiException(
            PkiException.Kind.UNREACHABLE,
            "the signer's certificate has the name "
                + signer.host()
                + ", which this host cannot resolve, so the node would reject that peer; use a DNS"
                + " server that has the name",
            null);
      }
    }
  }

  /// Asks a signer whether the node in the directory was revoked, and stores the revocation.
  public static boolean isRevokedAtSigner(PkiFiles files, JoinToken token)
      throws PkiException, TlsException {
    Grant status =
        clientOf(files, token).send(token.signers(), new SignerProtocol.Request.Status()).grant();
    String id = subjectOf(files, files.loadNode().certificate()).id();
    var known = new RevocationStore(files);
    known.add(
        status.revocations().stream()
            .filter(each -> NodeSubject.idRevokedBy(each).filter(id::equals).isPresent())
            .toList());
    return known.isRevoked(id);
  }

  /// Returns a client that presents the node's certificate, if the directory has one.
  private static SignerClient clientOf(PkiFiles files, JoinToken token) throws TlsException {
    return Files.exists(files.node())
        ? new SignerClient(List.of(), token.pin(), files.loadNode(), _ -> false)
        : SignerClient.of(token);
  }

  /// Obtains a certificate from a signer, and stores it in an existing directory. A host that has
  /// never joined stores nothing if the request fails.
  public static Admission join(PkiFiles files, Applicant applicant, JoinToken token)
      throws PkiException, TlsException {
    if (!isSameCluster(files, token)) {
      throw new PkiException("the token belongs to another cluster than " + files.authority());
    }
    KeyPair keys = CertificateAuthority.newLeafKeys();
    KeyPair signerKeys = CertificateAuthority.newKeys();
    SignerClient.Response response =
        clientOf(files, token)
            .send(
                token.signers(),
                new SignerProtocol.Request.Join(
                    token.secret(), applicant, keys.getPublic(), signerKeys.getPublic()));
    Grant grant = response.grant();
    if (Files.exists(files.node())) {
      // The node retires the previous roots when it runs, after its database has seen the new ones.
      new TrustStore(files).adopt(grant.rotations());
    } else {
      TrustStore.create(files, grant.roots(), grant.rotations());
      // A node that joins again keeps its cluster ID, which stops data from before a reseed.
      assignClusterId(files, grant.clusterId());
    }
    CertificateFiles.writeRevocations(files.revocations(), grant.revocations());
    delete(files.ledger()); // these belong to the host's previous identity
    delete(files.signer());
    if (!grant.signerChain().isEmpty()) {
      CertificateFiles.writeChainAndKey(
          files.signer(), grant.signerChain(), signerKeys.getPrivate());
    }
    CertificateFiles.writeChainAndKey(files.node(), grant.chain(), keys.getPrivate());
    return new Admission(response.signer(), grant.peers(), grant.clusterId());
  }

  /// Makes the node adopt a cluster ID when it starts, unless it has data from other nodes.
  public static void assignClusterId(PkiFiles files, int id) throws TlsException {
    CertificateFiles.writeSecret(
        files.clusterId(), String.valueOf(id).getBytes(StandardCharsets.US_ASCII));
  }

  /// Checks that a database has the signer's cluster ID. Does not use the token.
  public static void requireClusterId(JoinToken token, Path database, int id) throws PkiException {
    Grant status =
        SignerClient.of(token).send(token.signers(), new SignerProtocol.Request.Status()).grant();
    if (status.clusterId() != id) {
      throw new PkiException(describeOtherClusterId(database, id, status.clusterId()));
    }
  }

  static String describeOtherClusterId(Path database, int own, int signers) {
    return """
    the database has the cluster ID %s, but the signer has %s, so they ignore each other. If this \
    host missed a rollback, stop the node, and either run `verdigris reseed` with the same backup, \
    or move the files %s* to another directory and run `verdigris join --force` with a token. Do \
    not use `verdigris cluster set-id` then, because the discarded rows would return\
    """
        .formatted(own, signers, database);
  }

  static void delete(Path file) throws PkiException {
    try {
      Files.deleteIfExists(file);
    } catch (IOException failure) {
      throw new PkiException("cannot delete " + FileProblem.describeWithPath(failure), failure);
    }
  }
}
