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

/// Keeps the rows of this node equal to what its Consul agent has.
///
/// Looks when Consul's catalog says that something has changed, and now and then in any case. Each
/// look compares with the last one and writes what differs in one transaction, or nothing; but
/// checks that pass no longer, or again, are looked for and written before the rest. Some times an
/// hour, at the start and after every doubt it compares with the rows themselves. While Consul or
/// the node is away nothing is changed.
///
/// Belongs to one thread.
public final class ConsulSync implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(ConsulSync.class.getName());

  /// Between two looks when nobody tells of changes.
  static final Duration UNWATCHED = Duration.ofSeconds(1);

  /// Between two looks when somebody does: the catalog lacks what was registered while Consul's
  /// servers had no leader.
  static final Duration WATCHED = Duration.ofSeconds(10);

  /// Between two comparisons with the rows, more or less.
  static final Duration BETWEEN_FULL = Duration.ofMinutes(15);

  static final Duration RETRY_MAX = Duration.ofSeconds(15);

  /// Before a look that follows at once upon the last one, so that an agent whose services change
  /// all the time is not asked all the time.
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

  /// @param consul is closed with this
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

  /// Goes on until the thread is interrupted.
  public void run() {
    LOG.log(
        Level.INFO,
        "services and checks are taken from Consul address={0} node={1}",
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

  /// Returns when something may have changed, or `limit` is over.
  void awaitNews(Duration limit) throws InterruptedException {
    if (news.tryAcquire()) {
      Thread.sleep(BREATH);
    } else if (!news.tryAcquire(limit.toMillis(), TimeUnit.MILLISECONDS)) {
      return;
    }
    news.drainPermits(); // one look is enough for all of them
  }

  /// As [#once], and has the log say what cannot be done.
  ///
  /// @return how long to wait for news until the next look
  Duration look() throws InterruptedException {
    try {
      sync();
      if (problem != null) {
        LOG.log(Level.INFO, "services and checks are taken from Consul again");
      }
      problem = null;
      retry = UNWATCHED;
      return agentChecks.isAmended() ? AgentList.AMENDED_AGE_MAX : pause;
    } catch (IOException failure) {
      String reason = String.valueOf(failure.getMessage());
      if (!reason.equals(problem)) {
        LOG.log(
            Level.WARNING,
            "services and checks stay as they are, and this is tried" + " again: {0}",
            reason);
      }
      problem = reason;
      Duration rest = retry.dividedBy(2).plusMillis(random.nextLong(retry.toMillis() / 2));
      Duration longer = retry.multipliedBy(2);
      retry = longer.compareTo(RETRY_MAX) < 0 ? longer : RETRY_MAX;
      return rest;
    }
  }

  /// Makes the rows equal to what Consul has now.
  ///
  /// @throws IOException if Consul or the node is away or refuses; then nothing was changed,
  ///     unless the node went away in between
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

  /// Writes checks that have another status before all else is looked at, which takes longer.
  private void writeStatuses(Instant now) throws IOException, InterruptedException {
    List<Check> changed;
    try {
      changed = alarms.ask();
    } catch (IOException _) {
      return; // The list of all checks has them too, or says what is wrong.
    }
    agentChecks.amend(changed);
    List<Check> theirs =
        changed.stream().filter(check -> options.wants(check, wantedServices)).toList();
    transact(
        services.someSince(List.of(), now.toEpochMilli()),
        checks.someSince(theirs, now.toEpochMilli()));
  }

  /// Once for each entry, until it is another problem.
  private void complain(Listing<Service> services, Listing<Check> checks) {
    var problems = new HashMap<String, String>();
    services.malformed().forEach((id, why) -> problems.put("service " + id, why));
    checks.malformed().forEach((id, why) -> problems.put("check " + id, why));
    problems.forEach(
        (entry, why) -> {
          if (!why.equals(malformed.get(entry))) {
            LOG.log(Level.WARNING, "{0} of Consul is left as it was: its {1}", entry, why);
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
      areRowsKnown = false; // unless this returns
      rows.transact(statements);
      LOG.log(
          Level.INFO,
          "took over what changed in Consul services={0} checks={1}",
          ofServices,
          ofChecks);
    }
    services.written(ofServices);
    checks.written(ofChecks);
    areRowsKnown = true;
  }

  /// Also if the clock was set back.
  private boolean isFullDue(Instant now) {
    Duration since = Duration.between(comparedAt, now);
    return since.isNegative() || since.compareTo(untilFull) >= 0;
  }

  /// Consul says with each check what it calls this host. Without any, nobody tells of changes.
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
