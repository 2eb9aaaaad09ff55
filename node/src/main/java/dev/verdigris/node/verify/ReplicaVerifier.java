package dev.verdigris.node.verify;

import dev.verdigris.deletion.KeyComparison;
import dev.verdigris.deletion.LocalRows;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.PackedKey;
import dev.verdigris.net.BiStream;
import dev.verdigris.net.MalformedFrameException;
import dev.verdigris.net.QuicTransport;
import dev.verdigris.node.lifecycle.NodeStoppingException;
import dev.verdigris.node.peers.ContentGuard;
import dev.verdigris.node.settings.VerifySettings;
import dev.verdigris.node.status.CatchUpStatus;
import dev.verdigris.node.status.ProblemRegistry;
import dev.verdigris.node.transport.Addresses;
import dev.verdigris.node.transport.LargeRowLimits;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.statemachine.NodeStateMachine;
import dev.verdigris.store.StoreException;
import dev.verdigris.store.database.Store;
import dev.verdigris.time.HybridClock;
import dev.verdigris.time.Moment;
import dev.verdigris.verify.PeerStatus;
import dev.verdigris.verify.RepairPass;
import dev.verdigris.verify.TableRef;
import dev.verdigris.verify.Verification;
import dev.verdigris.verify.VerifyOptions;
import dev.verdigris.wire.VerifyCodec;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Compares this node's tables with those of its peers, and repairs the rows that differ.
///
/// A background thread makes one pass over all tables after another, each with a random peer. It
/// repairs only local rows, and asks the peer to recheck its own. Thread-safe.
public final class ReplicaVerifier implements ContentGuard, AutoCloseable {
  /// The actor whose rows are compared. The methods are those of `NodeContext`.
  public interface Host {
    ActorId actor();

    Store store();

    ProblemRegistry problems();

    CatchUpStatus catchUp();

    <T> T inspect(Function<NodeStateMachine, T> query) throws InterruptedException;
  }

  /// The interval of the checks for other work: listed rows, new settings, and a first peer.
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(3);

  /// Rechecks pause this many times as long as they have worked, up to [#RECHECK_PAUSE_MAX].
  private static final int RECHECK_PAUSE_FACTOR = 100;

  private static final Duration RECHECK_PAUSE_MAX = Duration.ofSeconds(30);

  /// A background pass waits while the lag is longer, but only in its first [#YIELD_MAX].
  private static final Duration LAG_MAX = Duration.ofMillis(200);

  private static final Duration YIELD_MAX = Duration.ofMinutes(30);

  private static final System.Logger LOG = System.getLogger(ReplicaVerifier.class.getName());

  private final Host node;
  private final QuicTransport transport;
  private final HybridClock clock;
  private final LocalReplica local;
  private final VerifyServer server;
  private final Thread thread = Thread.ofVirtual().name("verify").unstarted(this::runInBackground);
  private final AtomicLong passes = new AtomicLong();
  private volatile VerifySettings settings = VerifySettings.DEFAULT;
  private volatile @Nullable Long lastPassNanos;

  // Confined to the background thread.
  private final CpuBudget budget = new CpuBudget(System.nanoTime());
  private @Nullable Long lastAttemptNanos;
  private long nextRecheckNanos = System.nanoTime();
  private long leftToSync;

  /// @param node only its store and its problems are used before [#start]
  public ReplicaVerifier(
      Host node, QuicTransport transport, HybridClock clock, LargeRowLimits largeRows) {
    this.node = node;
    this.transport = transport;
    this.clock = clock;
    local = new LocalReplica(node.actor(), node.store(), node.problems(), largeRows);
    server = new VerifyServer(local::performForPeer);
  }

  /// Starts the background comparison. The event loop must be running.
  public void start() {
    thread.start();
  }

  /// Replaces the settings, which take effect within seconds.
  public void reconfigure(VerifySettings next) {
    settings = next;
  }

  /// Compares this node with all live members now, at full speed, on the calling thread.
  ///
  /// @param table the local name of the only table to compare, or null for all
  /// @param repair whether to repair wrong rows, on this node and on its peers
  /// @param skipDown whether members that are down count as skipped, and not as unreachable
  /// @param progress called after each key range. An exception cancels the comparison
  /// @throws IllegalArgumentException if the table does not exist or is not replicated
  public VerifyReport verify(
      @Nullable String table,
      boolean repair,
      boolean skipDown,
      Consumer<VerifyReport.Progress> progress)
      throws InterruptedException {
    return new RequestedRun(cluster(), local, progress).run(table, repair, skipDown);
  }

  /// Runs a comparison of keys in a verification session, on the calling thread.
  ///
  /// @throws IllegalStateException if the peer is down or a request fails
  public LocalRows.Outcome compareKeys(KeyComparison comparison, ActorId peer)
      throws InterruptedException {
    try (NetworkReplicas replicas = cluster().connect(local)) {
      if (!replicas.peers().contains(peer)) {
        throw new IllegalStateException("the peer is no longer a live member");
      }
      return comparison.run(request -> replicas.ask(peer, request));
    }
  }

  /// Runs a [RepairPass] at full speed, on the calling thread, and returns whether it has succeeded.
  public boolean repairFrom(ActorId peer) throws InterruptedException {
    var options =
        VerifyOptions.of(
            settings.repair() ? VerifyOptions.Repair.LOCAL : VerifyOptions.Repair.NONE);
    try (NetworkReplicas replicas = cluster().connect(local, peer)) {
      return RepairPass.run(replicas, options, new FindingRecorder(local));
    }
  }

  public VerifyStats stats() {
    Long last = lastPassNanos;
    return new VerifyStats(
        passes.get(),
        local.rowsCompared(),
        local.rowsRepaired(),
        local.divergence().size(),
        last == null ? null : Duration.ofNanos(System.nanoTime() - last));
  }

  @Override
  public void serve(SyncMessage.Start start, BiStream stream)
      throws MalformedFrameException, IOException, InterruptedException {
    try {
      server.serve(stream, start.cluster().equals(node.inspect(NodeStateMachine::self).cluster()));
    } catch (NodeStoppingException _) {
      stream.reset();
    }
  }

  @Override
  public boolean allowsSnapshots() {
    return !local.isKnownToBeBad();
  }

  @Override
  public boolean withholds(Changeset changeset) {
    return local.divergence().isAffected(changeset);
  }

  private ClusterView cluster() throws InterruptedException {
    return node.inspect(machine ->
        new ClusterView(
            machine.self(), machine.membersExceptRemoved(), sessionsOf(machine.self())));
  }

  private Function<Identity, ReplicaSession> sessionsOf(Identity self) {
    Supplier<SyncMessage.Start> start =
        () ->
            new SyncMessage.Start(
                self.actor(), self.cluster(), clock.now(), VerifyCodec.START_DIGEST);
    return peer -> new PeerSession(transport, Addresses.socket(peer.address()), start);
  }

  private void runInBackground() {
    try {
      while (true) {
        Thread.sleep(pollInterval());
        try {
          recheckIfDue();
          if (isPassDue()) {
            runPass();
          }
        } catch (StoreException | SqliteException failure) {
          LOG.log(Level.DEBUG, "comparison with a peer failed reason={0}", failure.getMessage());
        } catch (NodeStoppingException _) {
          return;
        } catch (RuntimeException failure) {
          LOG.log(Level.WARNING, "comparison with a peer failed unexpectedly", failure);
          Thread.sleep(settings.interval());
        }
      }
    } catch (InterruptedException _) {
      // Only close() interrupts this thread.
    }
  }

  private Duration pollInterval() {
    return Collections.min(List.of(POLL_INTERVAL, settings.interval()));
  }

  private boolean isPassDue() {
    return settings.enabled()
        && node.catchUp().isReady()
        && (lastAttemptNanos == null
            || System.nanoTime() - lastAttemptNanos >= settings.interval().toNanos());
  }

  private void runPass() throws InterruptedException {
    ClusterView cluster = cluster();
    var candidates = new ArrayList<>(cluster.active());
    if (candidates.isEmpty()) {
      return;
    }
    Collections.shuffle(candidates);
    Identity peer = candidates.getFirst();
    try (NetworkReplicas replicas = cluster.connect(local)) {
      var findings = new PacedFindings(replicas);
      var verification = new Verification(replicas, List.of(peer.actor()), options(), findings);
      // In random order, so that a node that often restarts still gets to every table.
      var tables = new ArrayList<>(verification.listTables());
      Collections.shuffle(tables);
      for (TableRef table : tables) {
        findings.awaitQuietLinks();
        verification.compare(table);
      }
      if (!findings.isCancelled()) {
        onPassEnded(peer, verification);
      }
    }
  }

  private void onPassEnded(Identity peer, Verification verification) {
    PeerStatus status = Objects.requireNonNull(verification.statuses().get(peer.actor()));
    verification
        .unreadableTables()
        .forEach((table, error) ->
            LOG.log(
                Level.WARNING,
                "cannot read a table to compare it with a peer table={0} reason={1}",
                table.name(),
                error));
    lastAttemptNanos = System.nanoTime();
    if (status.state() != PeerStatus.State.COMPARED) {
      LOG.log(
          Level.DEBUG,
          "comparison with a peer ended early peer={0} reason={1}",
          peer.actor(),
          status.detail());
    } else if (verification.unreadableTables().isEmpty()) {
      lastPassNanos = lastAttemptNanos;
      passes.incrementAndGet();
    }
  }

  private void recheckIfDue() throws InterruptedException {
    if (System.nanoTime() - nextRecheckNanos < 0) {
      return;
    }
    Map<TableRef, Set<PackedKey>> hints = local.takeHints();
    if (!hints.isEmpty() || local.divergence().size() > 0) {
      List<Identity> remembered = rememberedMembers();
      ClusterView cluster = cluster();
      try (NetworkReplicas replicas = cluster.connect(local)) {
        new Rechecker(local, cluster, replicas, options()).run(hints, remembered);
        nextRecheckNanos =
            System.nanoTime()
                + Math.clamp(
                    replicas.takeWorkNanos() * RECHECK_PAUSE_FACTOR,
                    pollInterval().toNanos(),
                    RECHECK_PAUSE_MAX.toNanos());
      }
    }
    local.divergence().save();
  }

  /// Returns the stored members, which the membership protocol may not list yet after a restart.
  private List<Identity> rememberedMembers() throws InterruptedException {
    List<PersistedMember> stored = node.store().loadMembers();
    return node.inspect(machine ->
        stored.stream()
            .map(member -> member.update().member())
            .filter(member -> !machine.isRemoved(member.actor()))
            .toList());
  }

  private VerifyOptions options() {
    VerifySettings current = settings;
    return VerifyOptions.of(
        current.enabled() && current.repair()
            ? VerifyOptions.Repair.LOCAL
            : VerifyOptions.Repair.NONE);
  }

  /// Pauses between the key ranges of a background pass.
  private final class PacedFindings extends FindingRecorder {
    private final NetworkReplicas replicas;
    private final VerifyOptions optionsAtStart = options();
    private final long yieldUntilNanos = System.nanoTime() + YIELD_MAX.toNanos();

    PacedFindings(NetworkReplicas replicas) {
      super(local);
      this.replicas = replicas;
    }

    @Override
    public void onRangeCompared(TableRef table, long rows) throws InterruptedException {
      super.onRangeCompared(table, rows);
      long pause = pauseAfter(replicas.takeWorkNanos());
      while (pause > 0 && !isCancelled()) {
        Thread.sleep(Duration.ofNanos(Math.min(pause, POLL_INTERVAL.toNanos())));
        recheckIfDue();
        pause = pauseAfter(0);
      }
      awaitQuietLinks();
    }

    /// Waits while this node or a peer is behind on bulk data. The comparison would fetch the rows that differ,
    /// and so send them over the link a second time.
    void awaitQuietLinks() throws InterruptedException {
      while (!isCancelled() && System.nanoTime() - yieldUntilNanos < 0 && hasBacklog()) {
        Thread.sleep(POLL_INTERVAL);
        recheckIfDue();
      }
    }

    private boolean hasBacklog() throws InterruptedException {
      long before = leftToSync;
      leftToSync = node.inspect(machine -> machine.stats().broadcast().leftToSync());
      var now = new Moment(System.nanoTime());
      return leftToSync > before
          || node.inspect(machine -> machine.lag(now).age()).compareTo(LAG_MAX) > 0;
    }

    /// The peer works as much as this node, and on average this node does the same for another.
    private long pauseAfter(long workNanos) {
      return budget.pauseAfter(workNanos, settings.cpuPercent() / 100.0 / 2, System.nanoTime());
    }

    @Override
    public boolean isCancelled() {
      return !settings.enabled() || !options().equals(optionsAtStart);
    }
  }

  /// Stops the background comparison. Must be called before the event loop and the store close.
  @Override
  public void close() {
    thread.interrupt();
    try {
      thread.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    local.divergence().save();
  }
}
