package dev.verdigris.pki;

import dev.verdigris.component.Component;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.lifecycle.ReloadFailedException;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.StoreException;
import java.lang.System.Logger.Level;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Exchanges rotations, revocations and this node's entry with the replicated records, and applies
/// changes of the trusted roots and the revocations to the gossip connections. Thread-safe.
final class RecordSync {
  private static final System.Logger LOG = Component.logger(RecordSync.class);

  /// Limits how often two hosts with the same certificate overwrite each other's entry.
  private static final long REPAIR_INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();

  /// A node keeps trusting a retired root this long, until its listeners have loaded the new
  /// certificate, and for a random time per member, so that not all connections close at once.
  private static final long RETIREMENT_DELAY_NANOS = Duration.ofSeconds(10).toNanos();

  private static final long RETIREMENT_SPREAD_NANOS = Duration.ofMillis(200).toNanos();

  private final NodeContext node;
  private final NodePki pki;
  private final ManagedNode owner;
  private final Semaphore requests = new Semaphore(1);
  private final AtomicLong version = new AtomicLong();
  private volatile Runnable removeListener = () -> {};
  private @Nullable String lastFailure; // confined to the thread that polls
  private final RevocationExchange exchange; // guarded by this, like the following fields
  private List<X509Certificate> appliedRoots;
  private Set<String> appliedRevocations;
  private String reported = "";
  private long reportedNanos;
  private @Nullable Long retirementNanos;

  RecordSync(NodeContext node, NodePki pki, ManagedNode owner) {
    this.node = node;
    this.pki = pki;
    this.owner = owner;
    this.exchange = new RevocationExchange(pki, InstantSource.system());
    this.appliedRoots = pki.trust().roots();
    this.appliedRevocations = pki.revocations().byId().keySet();
  }

  void start() {
    removeListener = node.store().protectedRecords().onChange(this::request);
    node.recordRelay().follow(Cluster.REVOCATIONS, this::request);
    node.catchUp().whenReady(this::request);
  }

  void stop() {
    removeListener.run();
  }

  /// Makes the next [#poll] synchronize. Does not block.
  void request() {
    version.incrementAndGet();
    requests.release();
  }

  /// Returns a number that changes whenever the records may have.
  long version() {
    return version.get();
  }

  void poll() {
    // The end of a rotation also depends on the membership.
    if (requests.drainPermits() == 0 && !pki.trust().isRotating()) {
      return;
    }
    try {
      // A node that is still catching up would write the records that it is about to receive.
      synchronize(node.catchUp().isReady());
      lastFailure = null;
    } catch (PkiException
        | TlsException
        | GeneralSecurityException
        | ReloadFailedException
        | StoreException
        | SqliteException failure) {
      if (!Thread.currentThread().isInterrupted()
          && !Objects.equals(failure.getMessage(), lastFailure)) {
        LOG.log(
            Level.WARNING,
            "cannot exchange revocations; retrying reason={0}",
            failure.getMessage());
      }
      lastFailure = failure.getMessage();
      request();
    }
  }

  /// @param publishes whether to also write what the records lack
  synchronized void synchronize(boolean publishes)
      throws PkiException, TlsException, GeneralSecurityException, ReloadFailedException {
    try {
      try {
        pki.trust().adopt(pki.cluster().read(Cluster.ROTATIONS).values());
      } finally { // a failing disk must not keep a revoked node connected
        receiveRevocations();
      }
      if (publishes && !owner.isRevoked()) {
        publish();
      }
    } finally {
      apply();
    }
    pki.revocations().save();
    // Unlike the removal of a member, a revocation survives a rollback and reaches later nodes.
    Roster roster = pki.roster();
    node.retireBootstrapPeers(
        roster.retiredAddresses(), roster.substitutePeers(owner.subject().id()));
    if (!pki.trust().isRotating()
        || !pki.revocations().isRevoked(pki.trust().retirementId())
        || !owner.hasCurrentCertificate()) {
      retirementNanos = null;
    } else if (retirementNanos == null) {
      long spread = RETIREMENT_SPREAD_NANOS * pki.cluster().running().size();
      retirementNanos =
          System.nanoTime() + RETIREMENT_DELAY_NANOS + ThreadLocalRandom.current().nextLong(spread);
    } else if (System.nanoTime() - retirementNanos >= 0) {
      retire();
    }
  }

  /// Applies them before anything is written, because a write can wait for the disk.
  private void receiveRevocations() throws ReloadFailedException {
    exchange.receive();
    apply();
    pki.revocations().trySave();
  }

  private void publish() throws PkiException, TlsException, GeneralSecurityException {
    Signer signer = owner.signer().orElse(null);
    try {
      exchange.prune(exchange.obsoleteIds(), signer != null);
    } finally { // a full disk must not keep a revocation from the peers
      exchange.publish(signer == null ? null : signer.issuer());
    }
    var rotations = new HashMap<String, String>();
    pki.trust()
        .rotations()
        .forEach(each -> rotations.put(Digests.pin(Chains.decode(each).getFirst()), each));
    if (!pki.cluster().read(Cluster.ROTATIONS).entrySet().containsAll(rotations.entrySet())) {
      pki.cluster().update(Cluster.ROTATIONS, all -> all.putAll(rotations));
    }
    report();
    if (signer != null) {
      signer.synchronize();
      exchange.publish(signer.issuer()); // It may have retired a root.
    }
  }

  private void report() throws TlsException {
    Ledger.Entry entry = owner.entry();
    String line = entry.line();
    if (entry.expires().isBefore(Instant.now())
        || line.equals(pki.cluster().read(Cluster.NODES).get(entry.id()))) {
      return;
    }
    if (line.equals(reported) && System.nanoTime() - reportedNanos < REPAIR_INTERVAL_NANOS) {
      request();
      return;
    }
    pki.cluster().update(Cluster.NODES, all -> all.put(entry.id(), line));
    reported = line;
    reportedNanos = System.nanoTime();
  }

  private void retire() throws TlsException, ReloadFailedException {
    boolean wasSigner = owner.signer().isPresent();
    pki.trust().retireReplacedRoots();
    apply();
    request();
    if (wasSigner && owner.signer().isEmpty()) {
      LOG.log(
          Level.WARNING,
          "this node no longer signs, because it was down while the CA was replaced; run `verdigris"
              + " ca add-signer`");
    }
  }

  private void apply() throws ReloadFailedException {
    owner.rejectWritesIfRevoked();
    List<X509Certificate> roots = pki.trust().roots();
    Set<String> revoked = pki.revocations().byId().keySet();
    if (roots.equals(appliedRoots) && revoked.equals(appliedRevocations)) {
      return;
    }
    node.setUnsavedRevocations(pki.revocations().unsaved());
    node.reloadCertificates();
    if (!roots.equals(appliedRoots)) {
      LOG.log(
          Level.INFO,
          "changed the trusted CAs names={0}",
          roots.stream().map(Chains::nameOf).toList());
    }
    if (!revoked.equals(appliedRevocations)) {
      LOG.log(Level.INFO, "applied node revocations revoked_nodes={0,number,#}", revoked.size());
    }
    appliedRoots = roots;
    appliedRevocations = revoked;
  }
}
