package dev.verdigris.pki;

import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.net.tls.CertificateFiles;
import dev.verdigris.net.tls.NodeSubject;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.store.StoreException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Hosts with real `pki` directories that call their signers directly, and share one set of records.
/// The test sets the time and the running members.
final class Fleet implements Cluster {
  static final Duration YEAR = Duration.ofDays(365);
  static final TokenLimits ONCE = new TokenLimits(YEAR, 1);
  static final TokenLimits UNATTENDED = new TokenLimits(YEAR, TokenLimits.UNLIMITED, true, false);
  static final TokenLimits SIGNER = new TokenLimits(YEAR, 1, false, true);

  final List<Member> members = new ArrayList<>();
  final List<String> removedActors = new ArrayList<>();
  final Map<String, String> relayed = new HashMap<>();
  final Host first;
  Instant now = Instant.now();
  boolean isReady = true;
  boolean isWritable = true;

  private final Path directory;
  private final Cluster records = new Unstarted(endpoint(1));
  private int hosts = 1;

  Fleet(Path directory) throws Exception {
    this.directory = directory;
    var files = new PkiFiles(Files.createDirectories(directory.resolve("1")));
    Enrollment.init(files, new Applicant("first", endpoint(1)), ONCE);
    first = new Host(files, endpoint(1)).start();
  }

  final class Host {
    final PkiFiles files;
    final Endpoint endpoint;
    final NodePki pki;
    final NodeSubject subject;
    final Signer signer;
    final RevocationExchange exchange;

    Host(PkiFiles files, Endpoint endpoint) throws Exception {
      this.files = files;
      this.endpoint = endpoint;
      this.pki = NodePki.open(files, Fleet.this);
      this.subject = NodeSubject.of(chain().getFirst()).orElseThrow();
      this.signer = new Signer(pki, subject, () -> now, () -> {});
      this.exchange = new RevocationExchange(pki, () -> now);
    }

    List<X509Certificate> chain() throws TlsException {
      return files.loadNode().chain();
    }

    /// Makes the host a running member that has reported its certificate.
    Host start() throws TlsException {
      members.add(new Member(subject.id(), endpoint));
      report(line -> line);
      return this;
    }

    Host stop() {
      members.removeIf(each -> each.actor().equals(subject.id()));
      return this;
    }

    void report(UnaryOperator<String> edit) throws TlsException {
      String line =
          Ledger.Entry.of(
                  chain().getFirst(),
                  endpoint.port(),
                  pki.trust().isCurrent(chain()) ? pki.currentPin() : "",
                  subject.id(),
                  isSigner() ? endpoint : null)
              .line();
      update(NODES, all -> all.put(subject.id(), edit.apply(line)));
    }

    private boolean isSigner() {
      return Files.exists(files.signer());
    }

    /// Exchanges the revocations with the records, and returns the revoked IDs.
    Set<String> sync() throws Exception {
      exchange.receive();
      pki.revocations().save();
      Set<String> obsolete = exchange.obsoleteIds();
      if (isSigner()) {
        signer.synchronize();
      }
      exchange.prune(obsolete, isSigner());
      exchange.publish(isSigner() ? signer.issuer() : null);
      return pki.revocations().byId().keySet();
    }

    List<String> revoke(String nameOrId) throws Exception {
      return signer.revoke(nameOrId, subject);
    }

    Grant ask(Host other, SignerProtocol.Request request) throws Exception {
      return other.signer.respond(request, chain());
    }

    X509Certificate renewAt(Host other) throws Exception {
      KeyPair keys = CertificateAuthority.newLeafKeys();
      List<X509Certificate> chain =
          ask(other, new SignerProtocol.Request.Renew(endpoint.port(), keys.getPublic())).chain();
      CertificateFiles.writeChainAndKey(files.node(), chain, keys.getPrivate());
      return chain.getFirst();
    }
  }

  JoinToken token(TokenLimits limits) throws Exception {
    return first.signer.createToken(first.endpoint, limits, null);
  }

  Host join(String name, TokenLimits limits) throws Exception {
    return join(name, token(limits), null);
  }

  /// @param at null for a new address
  Host join(String name, JoinToken token, @Nullable Endpoint at) throws Exception {
    hosts++;
    var applicant = new Applicant(name, at == null ? endpoint(hosts) : at);
    KeyPair keys = CertificateAuthority.newLeafKeys();
    KeyPair signerKeys = CertificateAuthority.newKeys();
    Grant grant =
        first.signer.respond(
            new SignerProtocol.Request.Join(
                token.secret(), applicant, keys.getPublic(), signerKeys.getPublic()),
            List.of());
    var files = new PkiFiles(Files.createDirectories(directory.resolve(String.valueOf(hosts))));
    TrustStore.create(files, grant.roots(), grant.rotations());
    CertificateFiles.writeRevocations(files.revocations(), grant.revocations());
    CertificateFiles.writeChainAndKey(files.node(), grant.chain(), keys.getPrivate());
    if (!grant.signerChain().isEmpty()) {
      CertificateFiles.writeChainAndKey(
          files.signer(), grant.signerChain(), signerKeys.getPrivate());
    }
    return new Host(files, applicant.endpoint());
  }

  void advanceDays(int days) {
    now = now.plus(Duration.ofDays(days));
  }

  private static Endpoint endpoint(int port) {
    return new Endpoint("127.0.0.1", port);
  }

  @Override
  public int id() {
    return 0;
  }

  @Override
  public boolean isReady() {
    return isReady;
  }

  @Override
  public List<Member> running() {
    return List.copyOf(members);
  }

  @Override
  public void remove(String actor) {
    removedActors.add(actor);
  }

  @Override
  public Map<String, String> read(String space) {
    return records.read(space);
  }

  @Override
  public void update(String space, Consumer<SortedMap<String, String>> edit) {
    if (!isWritable) {
      throw new StoreException(StoreException.Reason.CLOSED, "the database rejects writes");
    }
    records.update(space, edit);
  }

  @Override
  public Map<String, String> relayedRevocations() {
    return Map.copyOf(relayed);
  }

  @Override
  public void announceRevocations(Map<String, String> announced) {
    relayed.putAll(announced);
  }
}
