package dev.verdigris.sim.system;

import dev.verdigris.sim.Endpoint;
import dev.verdigris.sim.RareState;
import dev.verdigris.sim.SystemCluster;
import dev.verdigris.sim.Threshold;
import dev.verdigris.sim.schedule.SeededRandom;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Performs the steps of one [Plan] on a cluster, and judges the result.
final class SystemRun implements SystemCluster.Listener {
  private static final Duration START_TIME = Duration.ofSeconds(2);
  private static final Duration APPLICATION_START_MAX = Duration.ofSeconds(1);
  private static final int JUDGED_NODES_MAX = 4;

  private final Plan plan;
  private final SeededRandom seeded;
  private final SystemCluster cluster;
  private final Journal journal;
  private final Clients clients;
  private final Operator operator;
  private final Faults faults;
  private final Settlement settlement;
  private final RoutingApplication routing;
  private final AdHocDdlApplication adHoc;
  private final @Nullable ConstraintApplication constraints;
  private final @Nullable KvApplication kv;
  private final @Nullable MigratedApplication migrated;
  private final @Nullable SequentialApplication sequential;

  /// Those whose actions have had something to act on.
  private final Set<Feature> usedFeatures = EnumSet.noneOf(Feature.class);

  private int startingApplications;

  /// @param failure null if the run has passed
  /// @param history what clients, operators and faults have done
  record Outcome(
      @Nullable Throwable failure,
      String history,
      Set<Feature> usedFeatures,
      Set<RareState> rareStates,
      Set<Threshold> thresholds,
      int writes,
      long traceHash) {}

  private SystemRun(Plan plan, WholeSystem.ClusterFactory clusters) throws SQLException {
    this.plan = plan;
    seeded = new SeededRandom(plan.seed());
    cluster = clusters.create(settings(), this);
    journal = new Journal(cluster::elapsed);
    clients = new Clients(cluster, journal);
    faults = new Faults(clients);
    routing = new RoutingApplication(clients);
    operator = new Operator(clients, routing.services());
    settlement = new Settlement(clients, routing, plan);
    adHoc = new AdHocDdlApplication(clients);
    constraints = plan.has(Feature.CONSTRAINTS) ? new ConstraintApplication(clients) : null;
    kv = plan.has(Feature.KV) ? new KvApplication(clients) : null;
    migrated =
        plan.has(Feature.MIGRATIONS) || plan.has(Feature.EARLIER_RELEASE)
            ? new MigratedApplication(
                clients,
                plan.has(Feature.EARLIER_RELEASE) ? EarlierRelease.migrations() : List.of(),
                seeded.stream("migrations"))
            : null;
    sequential =
        plan.has(Feature.SEQUENTIAL_CLIENT)
            ? new SequentialApplication(clients, seeded.stream("sequence"))
            : null;
  }

  private SystemCluster.Settings settings() {
    var tables = new ArrayList<String>();
    if (plan.has(Feature.CONSTRAINTS)) {
      tables.addAll(ConstraintApplication.tables(seeded.stream("constraints")));
    }
    if (plan.has(Feature.KV)) {
      tables.add(KvApplication.TABLE);
    }
    return new SystemCluster.Settings(
        plan.seed(),
        plan.hosts(),
        tables,
        plan.has(Feature.SMALL_LIMITS),
        plan.has(Feature.TOMBSTONE_COLLECTION),
        plan.has(Feature.SNAPSHOTS));
  }

  static Outcome run(Plan plan, WholeSystem.ClusterFactory clusters) {
    try {
      var run = new SystemRun(plan, clusters);
      try (var _ = run.cluster;
          var _ = run.sequential) {
        return run.performSteps();
      }
    } catch (SQLException e) {
      throw new IllegalStateException("plain SQLite has failed", e);
    }
  }

  private Outcome performSteps() {
    Throwable failure = null;
    try {
      if (plan.has(Feature.EARLIER_RELEASE)) {
        EarlierRelease.start(clients, required(migrated), seeded.stream("release"));
        usedFeatures.add(Feature.EARLIER_RELEASE);
      }
      cluster.hosts().forEach(cluster::start);
      cluster.run(START_TIME);
      for (Plan.Step step : plan.steps()) {
        cluster.run(step.pause());
        List<Integer> hosts = cluster.hosts();
        int host = hosts.get(step.host() % hosts.size());
        if (perform(step.action(), host, new SplittableRandom(step.seed()))) {
          Optional.ofNullable(step.action().feature).ifPresent(usedFeatures::add);
        }
      }
      settleAndJudge(seeded.stream("end"));
      settlement.requireNoSuspicion();
    } catch (RuntimeException | Error e) {
      failure = e;
    }
    if (plan.has(Feature.SMALL_LIMITS)) {
      usedFeatures.add(Feature.SMALL_LIMITS);
    }
    return new Outcome(
        failure,
        journal.toString(),
        usedFeatures,
        cluster.rareStates(),
        cluster.crossedThresholds(),
        clients.writes.count(),
        cluster.traceHash());
  }

  /// @return false if the action had nothing to act on, for example because the host is down
  private boolean perform(Action action, int host, RandomGenerator random) {
    return switch (action) {
      case WRITE -> onNode(host, node -> routing.write(node, false, random));
      case END_FAULTS -> always(faults::endUnlimited);
      case SETTLE -> always(() -> settleAndJudge(random));
      case CHANGE_SCHEMA_FILES -> onNode(host, this::changeSchemaFiles);
      case DEPLOY -> always(() -> deploy(host, random));
      case WRITE_MIGRATED_TABLE -> onNode(host, node -> required(migrated).write(node, random));
      case RUN_AD_HOC_DDL -> onNode(host, node -> adHoc.write(node, random));
      case WRITE_CONSTRAINED_TABLES ->
          onNode(host, node -> required(constraints).write(node, random));
      case WRITE_SEQUENTIALLY -> onNode(host, required(sequential)::write);
      case READ_WITH_TOKENS -> onNode(host, node -> withTokens(node, random, () -> {}));
      case WRITE_WITH_TOKENS ->
          onNode(host, node -> withTokens(node, random, () -> routing.write(node, false, random)));
      case WRITE_WITH_REPLICAS -> onNode(host, node -> writeWithReplicas(node, random));
      case WRITE_LARGE_TRANSACTION ->
          onNode(host, node -> routing.writeLargeTransaction(node, random));
      case WRITE_KV -> onNode(host, node -> required(kv).write(node, random));
      case SKIP_TIME -> always(() -> faults.skipTime(random));
      case ABSENCE -> always(() -> faults.beginAbsence(host, () -> writeAnywhere(random), random));
      case JOIN, JOIN_FROM_SNAPSHOT -> always(() -> operator.join(random));
      case WIPE -> always(() -> operator.wipe(host, random));
      case BACK_UP -> {
        onNode(host, operator::backUp);
        yield false;
      }
      case RESTORE -> operator.restore(host, random);
      case RECOVER -> onNode(host, node -> operator.recover(node, random));
      case COPY_DISK -> {
        onNode(host, node -> operator.copyDisk(node, random));
        yield false;
      }
      case START_ON_IMAGE -> operator.startOnImage(random);
      case RESEED -> always(() -> reseed(random));
      case VERIFY -> onNode(host, node -> verify(node, random));
      case ALTER_ROWS -> always(() -> alterRows(random));
      case RESTART -> onNode(host, node -> operator.restart(node, random));
      case RETIRE -> onNode(host, operator::retire);
      case DESTROY -> always(() -> operator.destroy(host));
      case REMOVE_MEMBER -> onNode(host, this::removeDestroyedHosts);
      case CRASH -> onNode(host, node -> faults.crash(node, random));
      case CRASH_MANY -> always(() -> faults.crashMany(random));
      case LOSE_POWER -> onNode(host, node -> operator.losePower(node, random));
      case ISOLATE -> always(() -> faults.isolate(host, random));
      case PARTITION -> always(() -> faults.partition(random));
      case DEGRADE_LINKS -> always(() -> faults.degradeLinks(random));
      case INTERRUPT_SYNCS -> always(() -> faults.interruptSyncs(random));
      case DEGRADE_DISK -> always(() -> faults.degradeDisk(host, random));
      case SHIFT_CLOCK -> always(() -> faults.shiftClock(host, random));
    };
  }

  private boolean onNode(int host, Consumer<Endpoint> action) {
    Optional<Endpoint> node = cluster.connect(host);
    node.ifPresent(action);
    return node.isPresent();
  }

  private static boolean always(Runnable action) {
    action.run();
    return true;
  }

  private static <T> T required(@Nullable T application) {
    return Objects.requireNonNull(application);
  }

  @Override
  public void onStart(Endpoint node) {
    journal.add(node + " starts");
    startApplication(node, seeded.stream("start " + node.host() + " " + cluster.elapsed()));
  }

  private void startApplication(Endpoint node, RandomGenerator random) {
    if (migrated != null) {
      startingApplications++;
      cluster.after(
          SeededRandom.between(Duration.ZERO, APPLICATION_START_MAX, random)
              .dividedBy(1L << random.nextInt(10)),
          () -> {
            startingApplications--;
            if (node.isOpen()) {
              migrated.start(node, random);
            }
          });
    }
  }

  @Override
  public void beforeEnd(Endpoint node) {
    clients.discarded.poll(node);
  }

  /// Restarts the application on one host, or on all at once.
  private void deploy(int host, RandomGenerator random) {
    required(migrated).releaseNextMigration();
    List<Endpoint> nodes =
        random.nextBoolean() ? cluster.nodes() : cluster.connect(host).stream().toList();
    nodes.forEach(node -> startApplication(node, new SplittableRandom(random.nextLong())));
  }

  private void writeAnywhere(RandomGenerator random) {
    for (int left = random.nextInt(4, 20); left > 0; left--) {
      Action action =
          Choices.anyOf(
              Stream.of(
                      Action.WRITE,
                      Action.WRITE_KV,
                      Action.WRITE_CONSTRAINED_TABLES,
                      Action.WRITE_MIGRATED_TABLE)
                  .filter(each -> each.isEnabledBy(plan.features()))
                  .toList(),
              random);
      perform(action, Choices.anyOf(cluster.hosts(), random), random);
      cluster.run(Duration.ofMillis(random.nextInt(200)));
    }
  }

  private void changeSchemaFiles(Endpoint node) {
    journal.add(node + " gets new schema files");
    cluster.changeSchemaFiles(node.host());
  }

  /// Sends a request with the tokens of a few writes, most often recent ones.
  private void withTokens(Endpoint node, RandomGenerator random, Runnable request) {
    List<Write> all = clients.writes.withTokens();
    var awaited = new ArrayList<Write>();
    for (int left = all.isEmpty() ? 0 : random.nextInt(1, 4); left > 0; left--) {
      awaited.add(all.reversed().get(random.nextInt(1 + random.nextInt(all.size()))));
    }
    clients.awaitTokens(
        node,
        awaited,
        Clients.TIMEOUT,
        isServed -> {
          if (isServed) {
            journal.add(node + " serves the tokens of " + awaited);
            request.run();
          }
        });
  }

  private void writeWithReplicas(Endpoint node, RandomGenerator random) {
    int replicas = 1 + random.nextInt(Math.max(1, cluster.hosts().size() - 1));
    clients.awaitReplicas(routing.write(node, true, random), replicas, Clients.TIMEOUT, _ -> {});
  }

  private void removeDestroyedHosts(Endpoint node) {
    journal.add(node + " removes the destroyed hosts");
    cluster.removeDestroyedHosts(node);
  }

  private void verify(Endpoint node, RandomGenerator random) {
    int peer = Choices.anyOf(cluster.hosts(), random);
    if (!mayNeedRepair()) {
      cluster.health().checkNoFalseAlarm();
    } else if (peer != node.host()) {
      journal.add(node + " compares its rows with host " + peer);
      cluster.health().verify(node.host(), peer, random);
    }
  }

  /// Returns whether one of the cases has occurred in which the manual lets nodes differ until they compare their rows.
  private boolean mayNeedRepair() {
    return operator.hasDisturbedDisks() || clients.discarded.mayHaveCollectedTombstones();
  }

  private void alterRows(RandomGenerator random) {
    settleAndJudge(random);
    journal.add("rows are altered on a disk, and repaired");
    clients.withAlteredRows(() ->
        cluster
            .health()
            .alterAndRepairRows(
                host -> onNode(host, routing::writeProbe), settlement::awaitSameVersions));
  }

  private void reseed(RandomGenerator random) {
    settleAndJudge(random);
    operator.reseed(Choices.anyOf(cluster.hosts(), random));
  }

  private void settleAndJudge(RandomGenerator random) {
    if (plan.has(Feature.REPLACEMENT) && random.nextInt(3) == 0) {
      operator.join(random); // It meets the state that the faults have caused.
    }
    settlement.settle();
    // An application that starts late can run a migration, which must spread too.
    while (startingApplications > 0 || cluster.health().findUnsettledNode().isPresent()) {
      cluster.run(APPLICATION_START_MAX);
      settlement.settle();
    }
    clients.writes.onSettled(cluster.hosts());
    if (sequential != null) {
      cluster.nodes().forEach(sequential::dropTrigger);
    }
    if (usedFeatures.contains(Feature.SCHEMA_FILES)) {
      cluster.hosts().forEach(cluster::changeSchemaFiles);
    }
    if (mayNeedRepair()) {
      settlement.compareRows(random);
    }
    clients.pollDiscardedWrites();
    List<Endpoint> nodes = cluster.nodes();
    nodes.subList(0, Math.min(nodes.size(), JUDGED_NODES_MAX)).forEach(this::judge);
    cluster
        .health()
        .findDifferentRows()
        .ifPresent(difference -> {
          throw new Violation(Violation.Rule.SETTLES, difference);
        });
    cluster.health().checkInvariants(Choices.anyOf(cluster.hosts(), random));
  }

  private void judge(Endpoint node) {
    clients
        .findContradiction(node, Write::mustSurvive)
        .ifPresent(reason -> {
          throw new Violation(Violation.Rule.WRITES_SURVIVE, "on " + node + ", " + reason);
        });
    adHoc.judge(node, cluster.nodes().getFirst());
    if (kv != null) {
      kv.judge(node);
    }
    if (migrated != null) {
      migrated.judge(node);
    }
    if (sequential != null) {
      sequential.judge(node);
    }
  }
}
