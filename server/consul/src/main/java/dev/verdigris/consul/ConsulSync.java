package dev.verdigris.consul;

import dev.verdigris.client.Statement;
import dev.verdigris.consul.TableReconciler.Changes;
import dev.verdigris.net.FailureReason;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Keeps this node's rows equal to the services and checks of its Consul agent.
///
/// The sync polls the agent when Consul's catalog reports a change, and also periodically. Each
/// poll is compared with the previous one, and any differences are written in one transaction.
/// Checks whose status has changed are fetched and written first. A full comparison with the stored
/// rows runs at startup, several times per hour, and after any transaction with an unknown outcome.
/// While Consul is unreachable the rows stay, but service discovery gets a critical check for each
/// instance.
///
/// Not thread-safe, except where stated.
public final class ConsulSync implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(ConsulSync.class.getName());

  /// The poll interval when changes are not reported.
  static final Duration UNWATCHED_INTERVAL = Duration.ofSeconds(1);

  /// The poll interval when changes are reported. Polling is still needed, because the catalog
  /// misses registrations made while Consul's servers had no leader.
  static final Duration WATCHED_INTERVAL = Duration.ofSeconds(10);

  /// The average interval between full comparisons with the stored rows.
  static final Duration FULL_COMPARISON_INTERVAL = Duration.ofMinutes(15);

  /// The minimum interval between the comparisons that other writers cause. Two hosts that use the
  /// same node name would otherwise overwrite each other's rows as fast as they can.
  static final Duration REPAIR_INTERVAL = Duration.ofSeconds(2);

  static final Duration RETRY_MAX = Duration.ofSeconds(15);

  /// For this long, the instances of an agent that cannot be read keep their status, as in a restart.
  static final Duration SILENCE_MAX = Duration.ofSeconds(10);

  /// Adds a critical check to each instance. The next full comparison deletes these rows.
  private static final String MARK_UNCONFIRMED =
      """
      INSERT OR IGNORE INTO consul_checks (node, id, service_id, service_name, name, status, output, updated_at)
      SELECT node, '_consul_agent:' || id, id, name, 'Consul agent', 'critical',
          'The Consul agent that checks this instance does not respond', ?2
      FROM consul_services WHERE node = ?1 AND source IS NULL
      """;

  /// Why the rows are outdated.
  public record Failure(Instant since, String reason) {}

  /// The pause between back-to-back polls, which limits the load on an agent whose services change
  /// continuously.
  private static final Duration MIN_POLL_GAP = Duration.ofMillis(20);

  private final ConsulClient consul;
  private final Rows rows;
  private final SyncOptions options;
  private final InstantSource clock;
  private final RandomGenerator random;
  private final TableReconciler services;
  private final TableReconciler checks;
  private final Semaphore changeSignal = new Semaphore(0);
  private final CachedAgentList<Service> agentServices;
  private final CachedAgentList<Check> agentChecks;
  private final FailingChecksPoller failingChecks;
  private Set<String> selectedServiceIds = Set.of();
  private Duration pollInterval = Duration.ZERO;
  private Map<String, String> malformed = Map.of();
  private Instant comparedAt = Instant.MIN;
  private Duration fullComparisonDelay = Duration.ZERO;
  private boolean areRowsKnown;
  private final AtomicBoolean areRowsChangedElsewhere = new AtomicBoolean();
  private Duration retryDelay = UNWATCHED_INTERVAL;
  private volatile @Nullable Failure failure;
  private @Nullable Instant silentSince;

  public ConsulSync(ConsulClient consul, Rows rows, SyncOptions options) {
    this(consul, rows, options, InstantSource.system(), RandomGenerator.getDefault());
  }

  ConsulSync(
      ConsulClient consul,
      Rows rows,
      SyncOptions options,
      InstantSource clock,
      RandomGenerator random) {
    this.consul = consul;
    this.rows = rows;
    this.options = options;
    this.clock = clock;
    this.random = random;
    services = new TableReconciler(Table.SERVICES, options.node());
    checks = new TableReconciler(Table.CHECKS, options.node());
    agentServices =
        new CachedAgentList<>(
            consul,
            "agent/services",
            options.keepsDetails() ? Service::withDetails : Service::of,
            new CatalogWatch(consul, "catalog/node/", "ID", changeSignal::release));
    agentChecks =
        new CachedAgentList<>(
            consul,
            "agent/checks",
            Check::of,
            new CatalogWatch(consul, "health/node/", "CheckID", changeSignal::release));
    failingChecks = new FailingChecksPoller(consul, CachedAgentList.RESPONSE_TIMEOUT);
  }

  /// Returns whether a sync writes to the table with this name.
  public static boolean writesTo(String table) {
    return Table.SERVICES.hasName(table) || Table.CHECKS.hasName(table);
  }

  /// Returns the value of the `node` column in this sync's rows. Thread-safe.
  public String node() {
    return options.node();
  }

  /// Returns why the last poll failed, or null if it succeeded. Thread-safe.
  public @Nullable Failure failure() {
    return failure;
  }

  /// Requests a full comparison, because another writer has changed this node's rows. Thread-safe.
  public void onRowsChangedElsewhere() {
    if (!areRowsChangedElsewhere.getAndSet(true)) {
      changeSignal.release();
    }
  }

  /// Syncs until the thread is interrupted.
  public void run() {
    LOG.log(
        Level.INFO,
        "syncing services and checks from Consul address={0} node={1}",
        consul,
        options.node());
    try {
      while (true) {
        awaitChange(poll());
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// Waits until something may have changed or `limit` has elapsed.
  void awaitChange(Duration limit) throws InterruptedException {
    if (changeSignal.tryAcquire()) {
      Thread.sleep(MIN_POLL_GAP);
    } else if (!changeSignal.tryAcquire(limit.toMillis(), TimeUnit.MILLISECONDS)) {
      return;
    }
    changeSignal.drainPermits(); // one poll covers all pending notifications
  }

  /// Like [#once], but logs a failure instead of throwing it.
  ///
  /// @return the maximum time to wait for a change before the next poll
  Duration poll() throws InterruptedException {
    try {
      sync();
      if (failure != null) {
        LOG.log(Level.INFO, "Consul sync recovered");
      }
      failure = null;
      retryDelay = UNWATCHED_INTERVAL;
      if (areRowsChangedElsewhere.get()) {
        return UNWATCHED_INTERVAL;
      }
      return agentChecks.isPatched() ? CachedAgentList.PATCHED_AGE_MAX : pollInterval;
    } catch (IOException problem) {
      String reason = FailureReason.of(problem);
      Failure before = failure;
      if (before == null || !reason.equals(before.reason())) {
        LOG.log(Level.WARNING, "Consul sync failed, will retry reason={0}", reason);
      }
      failure = new Failure(before == null ? clock.instant() : before.since(), reason);
      markUnconfirmedIfSilent();
      Duration delay =
          retryDelay.dividedBy(2).plusMillis(random.nextLong(retryDelay.toMillis() / 2));
      Duration longer = retryDelay.multipliedBy(2);
      retryDelay = longer.compareTo(RETRY_MAX) < 0 ? longer : RETRY_MAX;
      return delay;
    }
  }

  /// Only service discovery needs evidence. Programs written for Corrosion expect unchanged rows.
  private void markUnconfirmedIfSilent() {
    Instant now = clock.instant();
    if (silentSince == null || now.isBefore(silentSince.plus(SILENCE_MAX))) {
      return;
    }
    try {
      if (!rows.query(Statement.of("SELECT 1 FROM pragma_table_info('discovery_nodes')"))
          .isEmpty()) {
        areRowsKnown = false;
        rows.transact(List.of(Statement.of(MARK_UNCONFIRMED, options.node(), now.toEpochMilli())));
      }
    } catch (IOException problem) {
      LOG.log(Level.DEBUG, "cannot mark mirrored instances reason={0}", FailureReason.of(problem));
    }
  }

  /// Updates the rows to match Consul's current state.
  ///
  /// @throws IOException if Consul or the node is unreachable or rejects a request. Nothing was
  ///     changed in that case, unless the connection to the node was lost during the transaction
  public void once() throws IOException, InterruptedException {
    pollInterval = Duration.ZERO;
    sync();
  }

  private void sync() throws IOException, InterruptedException {
    Instant now = clock.instant();
    if (areRowsKnown && !pollInterval.isZero() && agentChecks.hasChanged(now)) {
      writeStatuses(now);
    }
    silentSince = Objects.requireNonNullElse(silentSince, now);
    agentServices.refresh(now, pollInterval);
    agentChecks.refresh(now, pollInterval);
    Listing<Service> allServices = agentServices.get();
    Listing<Check> allChecks = agentChecks.get();
    silentSince = null;
    logMalformed(allServices, allChecks);
    Listing<Service> selectedServices = allServices.filter(options::selects);
    selectedServiceIds = selectedServices.ids();
    failingChecks.updateFailing(allChecks);
    Listing<Check> selectedChecks =
        allChecks.filter(check -> options.selects(check, selectedServiceIds));
    write(selectedServices, selectedChecks, now);
    pollInterval =
        startWatching(allChecks, now)
                && selectedChecks.entries().values().stream().noneMatch(Check::includesOutput)
            ? WATCHED_INTERVAL
            : UNWATCHED_INTERVAL;
  }

  /// Writes the checks whose status has changed, ahead of the slower poll of the full lists.
  private void writeStatuses(Instant now) throws IOException, InterruptedException {
    List<Check> changed;
    try {
      changed = failingChecks.fetch();
    } catch (IOException _) {
      return; // The request for all checks will return these changes or report the error.
    }
    agentChecks.patch(changed);
    List<Check> selectedChecks =
        changed.stream().filter(check -> options.selects(check, selectedServiceIds)).toList();
    transact(
        services.diffSubset(List.of(), now.toEpochMilli()),
        checks.diffSubset(selectedChecks, now.toEpochMilli()));
  }

  /// Logs each malformed entry once, and again only if its problem changes.
  private void logMalformed(Listing<Service> services, Listing<Check> checks) {
    var problems = new HashMap<String, String>();
    services.malformed().forEach((id, reason) -> problems.put("service " + id, reason));
    checks.malformed().forEach((id, reason) -> problems.put("check " + id, reason));
    problems.forEach((entry, reason) -> {
      if (!reason.equals(malformed.get(entry))) {
        LOG.log(
            Level.WARNING, "skipped a malformed Consul entry entry={0} reason={1}", entry, reason);
      }
    });
    malformed = problems;
  }

  private void write(Listing<Service> currentServices, Listing<Check> currentChecks, Instant now)
      throws IOException {
    boolean isFull = !areRowsKnown || isFullDue(now);
    Changes serviceChanges;
    Changes checkChanges;
    if (isFull) {
      areRowsKnown = false; // stays false if the comparison fails, so that it is repeated
      areRowsChangedElsewhere.set(false);
      Table.SERVICES.validate(rows);
      Table.CHECKS.validate(rows);
      serviceChanges =
          services.diffAgainstRows(
              Table.SERVICES.read(rows, options.node()), currentServices, now.toEpochMilli());
      checkChanges =
          checks.diffAgainstRows(
              Table.CHECKS.read(rows, options.node()), currentChecks, now.toEpochMilli());
    } else {
      serviceChanges = services.diff(currentServices, now.toEpochMilli());
      checkChanges = checks.diff(currentChecks, now.toEpochMilli());
    }
    transact(serviceChanges, checkChanges);
    if (isFull) {
      comparedAt = now;
      fullComparisonDelay =
          rows.comparisonInterval()
              .multipliedBy(3)
              .dividedBy(4)
              .plusMillis(random.nextLong(rows.comparisonInterval().toMillis() / 2));
    }
  }

  private void transact(Changes serviceChanges, Changes checkChanges) throws IOException {
    var statements = new ArrayList<Statement>(serviceChanges.statements());
    statements.addAll(checkChanges.statements());
    if (!statements.isEmpty()) {
      areRowsKnown = false; // stays false if the transaction throws
      rows.transact(statements);
      LOG.log(
          Level.INFO,
          "applied changes from Consul services={0} checks={1}",
          serviceChanges,
          checkChanges);
    }
    services.markCommitted(serviceChanges);
    checks.markCommitted(checkChanges);
    areRowsKnown = true;
  }

  /// Returns whether a full comparison is due, which is also the case if the clock was set back.
  private boolean isFullDue(Instant now) {
    Duration since = Duration.between(comparedAt, now);
    return since.isNegative()
        || since.compareTo(fullComparisonDelay) >= 0
        || areRowsChangedElsewhere.get() && since.compareTo(REPAIR_INTERVAL) >= 0;
  }

  /// Starts the watches and returns whether both are active. The host's name in Consul comes from
  /// its checks, so an agent without checks cannot be watched.
  private boolean startWatching(Listing<Check> all, Instant now) {
    String host =
        all.entries().values().stream()
            .map(Check::agent)
            .filter(name -> !name.isEmpty())
            .findFirst()
            .orElse(null);
    if (host == null) {
      return false;
    }
    boolean areServicesWatched = agentServices.startWatching(host, now);
    return agentChecks.startWatching(host, now) && areServicesWatched;
  }

  @Override
  public void close() {
    agentServices.stop();
    agentChecks.stop();
  }
}
