package dev.verdigris.pki;

import dev.verdigris.component.Component;
import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.net.tls.CertificateFiles;
import dev.verdigris.net.tls.CertificateNames;
import dev.verdigris.net.tls.Credentials;
import dev.verdigris.net.tls.NodeSubject;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.lifecycle.ReloadFailedException;
import dev.verdigris.node.lifecycle.Scheduler;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.node.status.NodeProblem;
import dev.verdigris.node.status.ProblemCode;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.StoreException;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Keeps this node's certificates up to date, and runs its signer if it has one. Thread-safe.
final class ManagedNode implements AutoCloseable {
  private static final System.Logger LOG = Component.logger(ManagedNode.class);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  /// How often a node asks a signer for its status: while it may be partitioned, and otherwise while a
  /// signer is down.
  private static final Duration STATUS_INTERVAL_ISOLATED = Duration.ofSeconds(5);

  private static final Duration STATUS_INTERVAL = Duration.ofMinutes(5);

  /// How long a starting node tries to catch up before it asks a signer. Peers that accept it have the
  /// same information, and the request costs more CPU time than any other step of the start.
  private static final Duration CATCH_UP_WAIT = Duration.ofSeconds(3);

  private static final Duration WATCH_INTERVAL = Duration.ofSeconds(5);

  private static final String REVOKED =
      "this node was revoked and accepts no writes" + Signer.REJOIN;

  private final NodeContext node;
  private final NodePki pki;
  private final RecordSync sync;
  private final SignerRelay relay;
  private final SignerWatch watch = new SignerWatch();
  private final Supplier<PkiConfig> config;
  private final LongAdder rejections;
  private final Runnable shutdown;
  private final AtomicBoolean isStopping = new AtomicBoolean();
  private final LongAdder failedRenewals = new LongAdder();
  private final long startNanos = System.nanoTime();
  private final Object renewalLock = new Object();
  private final List<Scheduler.Task> tasks = new ArrayList<>();
  private final RenewalSchedule schedule = new RenewalSchedule(); // confined to the renewal task
  private @Nullable Long lastStatusNanos; // likewise, as are the next two fields
  private long lastRunningVersion;
  private boolean mayBePartitioned;

  /// The versions of the members and of the records that [#watch] has seen. Confined to its task.
  private List<Long> watchedVersions = List.of();

  private volatile List<NodeProblem> clusterIdProblem = List.of();

  /// Since when another cluster has had the addresses of this unattended node's signers.
  private volatile @Nullable Instant signersReplacedAt;

  /// Whether an operator's renewal has failed, so that the node retries and reports it like its own.
  private volatile boolean isRenewalPending;

  private volatile Credentials own;
  private volatile @Nullable Signer signer;
  private volatile @Nullable SignerServer server;

  /// @param rejections counts the requests to this node's signer that fail
  /// @param shutdown stops the process
  ManagedNode(
      NodeContext node,
      PkiFiles files,
      Supplier<PkiConfig> config,
      LongAdder rejections,
      Runnable shutdown)
      throws TlsException, PkiException {
    this.node = node;
    this.pki = NodePki.open(files, new Cluster.Live(node));
    this.config = config;
    this.rejections = rejections;
    this.shutdown = shutdown;
    this.own = files.loadNode();
    Enrollment.subjectOf(files, own.certificate());
    this.sync = new RecordSync(node, pki, this);
    this.relay =
        new SignerRelay(() -> pki.roster().runningSigners(pki.currentPin(), subject().id()));
  }

  /// Starts separate tasks, so that an unreachable signer does not delay revocations.
  void start() throws IOException, PkiException, TlsException {
    if (mustStop()) {
      throw new PkiException(Enrollment.REVOKED);
    }
    if (config.get().bindAddress() != null
        && !Files.exists(pki.files().signer())) { // version 0.2.0 created no intermediate
      pki.keys()
          .createIntermediate(
              pki.keys()
                  .root()
                  .orElseThrow(() ->
                      new PkiException(
                          "pki.bind_addr is set, but this node has neither "
                              + pki.files().signer()
                              + " nor the CA's key in "
                              + pki.files().authorityKey())),
              subject());
    }
    if (Files.exists(pki.files().signer())) {
      startSigner();
    }
    rejectWritesIfRevoked();
    node.problems().addSource(this::problems);
    node.problems().addSource(() -> clusterIdProblem);
    node.problems().addSource(() -> isRevoked() ? List.of() : watch.problems(Instant.now()));
    node.gossipTcpPort().setFallback(relay);
    sync.start();
    tasks.add(
        repeat(
            "certificate-renewal",
            () -> {
              checkStatusIfDue();
              renewIfDue();
              if (mustStop()) {
                requestShutdown();
              }
            }));
    tasks.add(repeat("revocations", sync::poll));
    tasks.add(
        node.scheduler()
            .repeat("signer-watch", WATCH_INTERVAL, WATCH_INTERVAL, this::watchSigners));
  }

  /// Reads the roster only after a change, because its cost grows with the cluster.
  private void watchSigners() {
    List<Long> versions = List.of(pki.cluster().runningVersion(), sync.version());
    if (isRevoked()
        || !pki.cluster().isReady()
        || (versions.equals(watchedVersions) && !watch.areAllDown())) {
      return;
    }
    try {
      watch.update(pki.roster(), entry(), Instant.now());
      watchedVersions = versions;
    } catch (TlsException | StoreException | SqliteException _) {
      // The synchronization logs the same failure, and the next run tries again.
    }
  }

  private synchronized void startSigner() throws IOException, PkiException {
    if (signer == null) {
      var created = new Signer(pki, subject(), InstantSource.system(), sync::request);
      created.setLifetime(config.get().certificateLifetime());
      InetSocketAddress bind =
          Objects.requireNonNullElse(
              config.get().bindAddress(), node.settings().gossip().addresses().bind());
      server = new SignerServer(bind, node.gossipTcpPort(), created, relay, rejections);
      signer = created;
    }
  }

  private Scheduler.Task repeat(String name, Runnable task) {
    return node.scheduler().repeat(name, Duration.ZERO, POLL_INTERVAL, task);
  }

  NodePki pki() {
    return pki;
  }

  RecordSync sync() {
    return sync;
  }

  X509Certificate certificate() {
    return own.certificate();
  }

  NodeSubject subject() {
    return NodeSubject.of(certificate()).orElseThrow();
  }

  boolean isRevoked() {
    return pki.revocations().isRevoked(subject().id());
  }

  /// An unattended node does not go on serving outdated data, because no person would stop it.
  private boolean mustStop() {
    return config.get().joinTokenFile() != null && isRevoked();
  }

  private void requestShutdown() {
    if (!isStopping.getAndSet(true)) {
      LOG.log(Level.ERROR, "stopping reason={0}", Enrollment.REVOKED);
    }
    try {
      shutdown.run();
    } catch (IllegalStateException _) {
      // A server that is still starting rejects the request, so the next poll repeats it.
    }
  }

  boolean hasCurrentCertificate() {
    return pki.trust().isCurrent(own.chain());
  }

  /// Returns this node's signer, unless it has none, or none that can sign.
  Optional<Signer> signer() throws TlsException {
    return Optional.ofNullable(
        signer == null || isRevoked() || pki.keys().issuer().isEmpty() ? null : signer);
  }

  Optional<InetSocketAddress> listenerAddress() {
    return Optional.ofNullable(server).map(SignerServer::address);
  }

  /// Returns where other nodes reach this one if it is a signer.
  Endpoint signerAddress() {
    return config.get().bindAddress() == null
        ? endpoint()
        : Objects.requireNonNull(config.get().signer());
  }

  private Endpoint endpoint() {
    return Endpoint.of(CertificateNames.of(certificate()), node.gossipAddress().getPort());
  }

  /// Returns what this node reports about itself.
  Ledger.Entry entry() throws TlsException {
    return Ledger.Entry.of(
        certificate(),
        node.gossipAddress().getPort(),
        hasCurrentCertificate() && !needsIntermediate() ? pki.currentPin() : "",
        node.actor().toUuidString(),
        signer().isPresent() ? signerAddress() : null);
  }

  void reconfigure() {
    Optional.ofNullable(signer)
        .ifPresent(each -> each.setLifetime(config.get().certificateLifetime()));
  }

  long failedRenewals() {
    return failedRenewals.sum();
  }

  private List<NodeProblem> problems() {
    X509CRL revocation = pki.revocations().byId().get(subject().id());
    X509CRL retirement = pki.revocations().byId().get(pki.trust().retirementId());
    Instant from = certificate().getNotBefore().toInstant();
    Instant until = certificate().getNotAfter().toInstant();
    Instant now = Instant.now();
    Instant replacedAt = signersReplacedAt;
    if (revocation != null) {
      return invalid(revocation.getThisUpdate().toInstant(), REVOKED);
    } else if (until.isBefore(now)) {
      return invalid(until, "this node's certificate has expired" + Signer.REJOIN);
    } else if (from.isAfter(now)) {
      return invalid(
          now,
          "this node's certificate is not valid until "
              + from
              + ", so a clock is or was wrong; the node"
              + " replaces the certificate once its clock agrees with a signer's");
    } else if (retirement != null && !hasCurrentCertificate()) {
      return invalid(
          retirement.getThisUpdate().toInstant(),
          "the CA that issued this node's certificate was replaced, and no signer has renewed it"
              + " yet; if this persists, run `verdigris join --force` with a new token");
    } else if (replacedAt != null) {
      return invalid(
          replacedAt,
          "no signer of this cluster responds, and another cluster has a signer's address; if this"
              + " cluster was deleted, delete this node's data (on Kubernetes, the pod's host"
              + " directory) and join again");
    }
    return List.of();
  }

  private static List<NodeProblem> invalid(Instant since, String message) {
    return List.of(new NodeProblem(ProblemCode.CERTIFICATE_INVALID, since, message));
  }

  /// A revoked node's writes reach no peer, so acknowledging them would mislead its clients.
  void rejectWritesIfRevoked() {
    if (isRevoked()) {
      node.store().rejectWrites(REVOKED);
    }
  }

  /// Asks a signer whether this node was revoked or the CA was replaced. Peers disconnect a node in
  /// both cases, possibly before they have replicated the reason to it.
  private void checkStatusIfDue() {
    if (!clusterIdProblem.isEmpty() && pki.cluster().running().size() > 1) {
      clusterIdProblem = List.of();
    }
    Duration elapsed =
        lastStatusNanos == null
            ? STATUS_INTERVAL
            : Duration.ofNanos(System.nanoTime() - lastStatusNanos);
    if (isRevoked() || elapsed.compareTo(STATUS_INTERVAL_ISOLATED) < 0) {
      return;
    }
    long runningVersion = pki.cluster().runningVersion();
    boolean isDue = elapsed.compareTo(STATUS_INTERVAL) >= 0;
    if (!isDue && !mayBePartitioned && runningVersion == lastRunningVersion) {
      return;
    }
    boolean isFirst = lastStatusNanos == null;
    // Until a starting node has caught up, its members are those of the previous run.
    boolean isUninformed = isFirst && !node.catchUp().isCaughtUp();
    if (isUninformed && System.nanoTime() - startNanos < CATCH_UP_WAIT.toNanos()) {
      return;
    }
    lastStatusNanos = System.nanoTime();
    lastRunningVersion = runningVersion;
    try {
      Roster roster = pki.roster();
      List<Ledger.Entry> signers = roster.signers("");
      List<Endpoint> down =
          signers.stream()
              .filter(each -> !roster.isReportedUp(each))
              .map(each -> Objects.requireNonNull(each.signer()))
              .toList();
      // A node that is with a signer learns from it what that signer learns.
      mayBePartitioned =
          pki.cluster().running().size() == 1
              || (!down.isEmpty() && (signer != null || down.size() == signers.size()));
      if (isUninformed || mayBePartitioned || (isDue && !down.isEmpty())) {
        compareClusterId(
            send(new SignerProtocol.Request.Status(), mayBePartitioned ? down : List.of()));
      }
      signersReplacedAt = null;
    } catch (PkiException | TlsException | StoreException | SqliteException failure) {
      if (failure instanceof PkiException rejection && rejection.hasMetOnlyUntrusted()) {
        recordReplacedSigners();
      }
      boolean isUntrusted =
          failure instanceof PkiException known && known.kind() == PkiException.Kind.UNTRUSTED;
      LOG.log(
          isFirst && isUntrusted ? Level.WARNING : Level.DEBUG,
          "cannot ask a signer for this node''s status reason={0}",
          failure.getMessage());
    }
  }

  /// The data of an unattended node can outlive its cluster, as in a host directory of Kubernetes.
  private void recordReplacedSigners() {
    boolean isUnattended = signer == null && config.get().joinTokenFile() != null;
    if (isUnattended && mayBePartitioned && signersReplacedAt == null) {
      signersReplacedAt = Instant.now();
    }
  }

  private void compareClusterId(Grant status) {
    int id = pki.cluster().id();
    if (status.clusterId() == id || pki.cluster().running().size() > 1) {
      clusterIdProblem = List.of();
    } else if (clusterIdProblem.isEmpty()) {
      String message =
          Enrollment.describeOtherClusterId(
              node.settings().storage().database(), id, status.clusterId());
      clusterIdProblem =
          List.of(new NodeProblem(ProblemCode.CLUSTER_ID_MISMATCH, Instant.now(), message));
    }
  }

  private boolean needsIntermediate() throws TlsException {
    return signer != null
        && pki.keys()
            .intermediate()
            .filter(each -> !each.root().equals(pki.trust().current()))
            .isPresent();
  }

  private void renewIfDue() {
    Instant now = Instant.now();
    if (isRevoked()) {
      return;
    }
    try {
      boolean needsCertificate =
          isRenewalPending
              || RenewalSchedule.needsRenewal(certificate(), now)
              || !hasCurrentCertificate();
      if (!needsCertificate && !needsIntermediate()) {
        schedule.reset();
        watch.clearFailedRenewal();
      } else if (schedule.mayAttempt(now)) {
        schedule.recordAttempt(now);
        try {
          if (needsIntermediate()) {
            renewIntermediate();
          }
        } finally { // another signer may still renew the certificate
          if (needsCertificate) {
            renew();
          }
        }
      }
    } catch (PkiException
        | TlsException
        | ReloadFailedException
        | StoreException
        | SqliteException failure) {
      failedRenewals.increment();
      watch.recordFailedRenewal(
          subject().name(), certificate().getNotAfter().toInstant(), failure.getMessage(), now);
      LOG.log(
          Level.WARNING,
          "cannot renew the node certificate; retrying valid_until={0} reason={1}",
          certificate().getNotAfter().toInstant(),
          failure.getMessage());
    }
  }

  void renewOnRequest() throws PkiException, TlsException, ReloadFailedException {
    try {
      renew();
    } catch (PkiException failure) {
      isRenewalPending = true;
      throw failure;
    }
  }

  /// Replaces the key and the certificate. Connections to peers stay open.
  private void renew() throws PkiException, TlsException, ReloadFailedException {
    synchronized (renewalLock) {
      own = pki.files().loadNode(); // `verdigris join --force` may have replaced the file
      if (isRevoked()) {
        throw new PkiException(REVOKED);
      }
      KeyPair keys = CertificateAuthority.newLeafKeys();
      Optional<Signer> local = signer();
      boolean canSign =
          pki.keys().issuer().filter(each -> each.root().equals(pki.trust().current())).isPresent();
      Path tokenFile = config.get().joinTokenFile();
      List<X509Certificate> chain;
      if (local.isPresent() && canSign) {
        chain = local.get().certifySelf(endpoint(), keys.getPublic());
      } else if (tokenFile != null
          && signer == null
          && certificate().getNotAfter().toInstant().isBefore(Instant.now())) {
        chain = joinAgain(JoinToken.read(tokenFile), keys);
      } else {
        var request = new SignerProtocol.Request.Renew(endpoint().port(), keys.getPublic());
        chain = send(request, List.of()).chain();
      }
      Credentials renewed = new Credentials(keys.getPrivate(), chain);
      CertificateFiles.writeChainAndKey(pki.files().node(), chain, renewed.key());
      own = renewed;
      isRenewalPending = false;
      node.reloadCertificates();
      sync.request();
      LOG.log(
          Level.INFO,
          "renewed the node certificate valid_until={0}",
          certificate().getNotAfter().toInstant());
    }
  }

  /// Replaces an expired certificate, unless a signer knows that this node was revoked.
  private List<X509Certificate> joinAgain(JoinToken token, KeyPair keys)
      throws PkiException, TlsException {
    send(new SignerProtocol.Request.Status(), token.signers());
    if (isRevoked()) {
      throw new PkiException(REVOKED);
    }
    var applicant = new Applicant(subject().name(), endpoint());
    return send(
            new SignerProtocol.Request.Join(
                token.secret(),
                applicant,
                keys.getPublic(),
                CertificateAuthority.newKeys().getPublic()),
            token.signers())
        .chain();
  }

  /// Obtains an intermediate under the new root from the signer that started the rotation.
  private void renewIntermediate() throws PkiException, TlsException {
    Optional<SigningKeys.Issuer> previous = pki.keys().intermediate();
    Optional<SigningKeys.Issuer> root =
        pki.keys().root().filter(each -> each.root().equals(pki.trust().current()));
    if (root.isPresent()) {
      pki.keys().createIntermediate(root.get(), subject());
    } else if (previous.isPresent()) {
      KeyPair keys = CertificateAuthority.newKeys();
      String proof =
          SignedText.sign(Signer.promotionText(keys.getPublic()), previous.get().credentials());
      Grant grant =
          send(new SignerProtocol.Request.Promote("", proof, keys.getPublic()), List.of());
      pki.keys().install(grant.signerChain(), keys.getPrivate());
    }
    sync.request();
  }

  /// Makes this node a signer, with an intermediate from the token's CA.
  void becomeSigner(JoinToken token) throws IOException, PkiException, TlsException {
    KeyPair keys = CertificateAuthority.newKeys();
    Grant grant =
        send(
            new SignerProtocol.Request.Promote(token.secret(), "", keys.getPublic()),
            token.signers());
    prepareSigner();
    pki.keys().install(grant.signerChain(), keys.getPrivate());
  }

  /// Makes this node a signer, with an intermediate from `root`.
  void becomeSigner(SigningKeys.Issuer root) throws IOException, PkiException, TlsException {
    prepareSigner();
    pki.keys().createIntermediate(root, subject());
  }

  /// Listens before the intermediate is stored, because a node with one does not start unless it can.
  private void prepareSigner() throws IOException, PkiException, TlsException {
    startSigner();
    if (signer().isEmpty()) { // an earlier ledger may list nodes that were revoked since
      Objects.requireNonNull(signer).clearLedger();
    }
  }

  /// Sends a request to the other signers, and stores the rotations and revocations in the response.
  ///
  /// @param preferred addresses to try before those in the records and the configuration
  Grant send(SignerProtocol.Request request, List<Endpoint> preferred)
      throws PkiException, TlsException {
    var signers = new ArrayList<>(preferred);
    pki.roster()
        .signers(pki.currentPin())
        .forEach(each -> signers.add(Objects.requireNonNull(each.signer())));
    signers.add(Objects.requireNonNull(config.get().signer()));
    signers.removeIf(each -> signer != null && each.equals(signerAddress()));
    // Another certificate under a replaced root would not be the one that the signers have on
    // record.
    List<X509Certificate> roots =
        request instanceof SignerProtocol.Request.Renew
            ? List.of(pki.trust().current())
            : pki.trust().roots();
    Grant grant =
        new SignerClient(roots, "", own, pki.revocations()::isRevoked)
            .send(signers, request)
            .grant();
    pki.trust().adopt(grant.rotations());
    pki.revocations().add(grant.revocations());
    sync.request();
    return grant;
  }

  @Override
  public void close() {
    node.gossipTcpPort().setFallback(null);
    Optional.ofNullable(server).ifPresent(SignerServer::close);
    sync.stop();
    tasks.forEach(Scheduler.Task::close);
    try {
      for (Scheduler.Task task : tasks) {
        task.join();
      }
      pki.revocations().trySave(); // Closing a task may have interrupted its write.
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
