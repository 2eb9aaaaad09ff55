package dev.verdigris.consul;

import dev.verdigris.client.Statement;
import dev.verdigris.consul.TableReconciler.Changes;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Keeps this node's rows equal to the services and checks of its Consul agent.
///
/// The sync polls the agent when Consul's catalog reports a change, and also periodically. Each
/// poll is compared with the previous one, and any differences are written in one transaction.
/// Checks whose status has changed are fetched and written first. A full comparison with the stored
/// rows runs at startup, several times per hour, and after any transaction with an unknown outcome.
/// Nothing is changed while Consul or the node is unreachable.
///
/// Not thread-safe.
public final class ConsulSync implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(ConsulSync.class.getName());

  /// The poll interval when changes are not reported.
  static final Duration UNWATCHED = Duration.ofSeconds(1);

  /// The poll interval when changes are reported. Polling is still needed, because the catalog
  /// misses registrations made while Consul's servers had no leader.
  static final Duration WATCHED = Duration.ofSeconds(10);

  /// The average interval between full comparisons with the stored rows.
  static final Duration BETWEEN_FULL = Duration.ofMinutes(15);

  static final Duration RETRY_MAX = Duration.ofSeconds(15);

  /// The pause between back-to-back polls, which limits the load on an agent whose services change
  /// continuously.
  private static final Duration BREATH = Duration.ofMillis(20);

  private final ConsulClient consul;
  private final Rows rows;
  private final SyncOptions options;
  private final InstantSource clock;
  private final RandomGenerator random;
  private final TableReconciler services;
  private final TableReconciler checks;
  private final Semaphore news = new Semaphore(0);
  private final AgentList<Service> agentServices;
  private final AgentList<Check> agentChecks;
  private final FailingChecksPoller alarms;
  private Set<String> wantedServices = Set.of();
  private Duration pause = Duration.ZERO;
  private Map<String, String> malformed = Map.of();
  private Instant comparedAt = Instant.MIN;
  private Duration untilFull = Duration.ZERO;
  private boolean areRowsKnown;
  private Duration retry = UNWATCHED;
  private @Nullable String problem;

  /// @param consul the client, which is closed when this sync is closed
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
        new AgentList<>(
            consul,
            "agent/services",
            Service::of,
            new Watch(consul, "catalog/node/", "ID", news::release));
    agentChecks =
        new AgentList<>(
            consul,
            "agent/checks",
            Check::of,
            new Watch(consul, "health/node/", "CheckID", news::release));
    alarms = new FailingChecksPoller(consul, AgentList.ANSWER_TIMEOUT);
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
        awaitNews(look());
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// Waits until something may have changed or `limit` has elapsed.
  void awaitNews(Duration limit) throws InterruptedException {
    if (news.tryAcquire()) {
      Thread.sleep(BREATH);
    } else if (!news.tryAcquire(limit.toMillis(), TimeUnit.MILLISECONDS)) {
      return;
    }
    news.drainPermits(); // one poll covers all pending notifications
  }

  /// Like [#once], but logs a failure instead of throwing it.
  ///
  /// @return the maximum time to wait for a change before the next poll
  Duration look() throws InterruptedException {
    try {
      sync();
      if (problem != null) {
        LOG.log(Level.INFO, "Consul sync recovered");
      }
      problem = null;
      retry = UNWATCHED;
      return agentChecks.isAmended() ? AgentList.AMENDED_AGE_MAX : pause;
    } catch (IOException failure) {
      String reason = String.valueOf(failure.getMessage());
      if (!reason.equals(problem)) {
        LOG.log(Level.WARNING, "Consul sync failed, will retry reason={0}", reason);
      }
      problem = reason;
      Duration rest = retry.dividedBy(2).plusMillis(random.nextLong(retry.toMillis() / 2));
      Duration longer = retry.multipliedBy(2);
      retry = longer.compareTo(RETRY_MAX) < 0 ? longer : RETRY_MAX;
      return rest;
    }
  }

  /// Updates the rows to match Consul's current state.
  ///
  /// @throws IOException if Consul or the node is unreachable or rejects a request. Nothing was
  ///     changed in that case, unless the connection to the node was lost during the transaction
  public void once() throws IOException, InterruptedException {
    pause = Duration.ZERO;
    sync();
  }

  private void sync() throws IOException, InterruptedException {
    Instant now = clock.instant();
    if (areRowsKnown && !pause.isZero() && agentChecks.hasNews(now)) {
      writeStatuses(now);
    }
    agentServices.ask(now, pause);
    agentChecks.ask(now, pause);
    Listing<Service> allServices = agentServices.get();
    Listing<Check> allChecks = agentChecks.get();
    complain(allServices, allChecks);
    Listing<Service> wanted = allServices.only(options::wants);
    wantedServices = wanted.ids();
    alarms.learn(allChecks);
    Listing<Check> theirs = allChecks.only(check -> options.wants(check, wantedServices));
    write(wanted, theirs, now);
    pause =
        follow(allChecks, now)
                && theirs.entries().values().stream().noneMatch(Check::includesOutput)
            ? WATCHED
            : UNWATCHED;
  }

  /// Writes the checks whose status has changed, ahead of the slower poll of the full lists.
  private void writeStatuses(Instant now) throws IOException, InterruptedException {
    List<Check> changed;
    try {
      changed = alarms.ask();
    } catch (IOException _) {
      return; // The request for all checks will return these changes or report the error.
    }
    agentChecks.amend(changed);
    List<Check> theirs =
        changed.stream().filter(check -> options.wants(check, wantedServices)).toList();
    transact(
        services.someSince(List.of(), now.toEpochMilli()),
        checks.someSince(theirs, now.toEpochMilli()));
  }

  /// Logs each malformed entry once, and again only if its problem changes.
  private void complain(Listing<Service> services, Listing<Check> checks) {
    var problems = new HashMap<String, String>();
    services.malformed().forEach((id, why) -> problems.put("service " + id, why));
    checks.malformed().forEach((id, why) -> problems.put("check " + id, why));
    problems.forEach(
        (entry, why) -> {
          if (!why.equals(malformed.get(entry))) {
            LOG.log(
                Level.WARNING, "skipped a malformed Consul entry entry={0} reason={1}", entry, why);
          }
        });
    malformed = problems;
  }

  private void write(Listing<Service> nowServices, Listing<Check> nowChecks, Instant now)
      throws IOException {
    boolean isFull = !areRowsKnown || isFullDue(now);
    Changes ofServices;
    Changes ofChecks;
    if (isFull) {
      Table.SERVICES.check(rows);
      Table.CHECKS.check(rows);
      ofServices =
          services.against(
              Table.SERVICES.read(rows, options.node()), nowServices, now.toEpochMilli());
      ofChecks =
          checks.against(Table.CHECKS.read(rows, options.node()), nowChecks, now.toEpochMilli());
    } else {
      ofServices = services.since(nowServices, now.toEpochMilli());
      ofChecks = checks.since(nowChecks, now.toEpochMilli());
    }
    transact(ofServices, ofChecks);
    if (isFull) {
      comparedAt = now;
      untilFull =
          BETWEEN_FULL
              .multipliedBy(3)
              .dividedBy(4)
              .plusMillis(random.nextLong(BETWEEN_FULL.toMillis() / 2));
    }
  }

  private void transact(Changes ofServices, Changes ofChecks) throws IOException {
    var statements = new ArrayList<Statement>(ofServices.statements());
    statements.addAll(ofChecks.statements());
    if (!statements.isEmpty()) {
      areRowsKnown = false; // stays false if the transaction throws
      rows.transact(statements);
      LOG.log(
          Level.INFO, "applied changes from Consul services={0} checks={1}", ofServices, ofChecks);
    }
    services.written(ofServices);
    checks.written(ofChecks);
    areRowsKnown = true;
  }

  /// Returns whether a full comparison is due, which is also the case if the clock was set back.
  private boolean isFullDue(Instant now) {
    Duration since = Duration.between(comparedAt, now);
    return since.isNegative() || since.compareTo(untilFull) >= 0;
  }

  /// Starts the watches and returns whether both are active. The host's name in Consul comes from
  /// its checks, so an agent without checks cannot be watched.
  private boolean follow(Listing<Check> all, Instant now) {
    String host =
        all.entries().values().stream()
            .map(Check::agent)
            .filter(name -> !name.isEmpty())
            .findFirst()
            .orElse(null);
    if (host == null) {
      return false;
    }
    boolean areServicesFollowed = agentServices.follow(host, now);
    return agentChecks.follow(host, now) && areServicesFollowed;
  }

  @Override
  public void close() {
    agentServices.stop();
    agentChecks.stop();
    consul.close();
  }
}
