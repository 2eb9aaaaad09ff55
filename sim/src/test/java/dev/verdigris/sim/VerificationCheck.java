package dev.verdigris.sim;

import dev.verdigris.sim.check.LazyAssert;
import dev.verdigris.sim.schedule.SeededRandom;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Setting;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.verify.Difference;
import dev.verdigris.verify.VerifyOptions;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Runs the production [Verification] between simulated hosts, and checks what it finds.
///
/// Virtual time advances during every request, so the workload and the faults continue between the
/// steps of a pass. The methods must therefore not be called from a scheduled action.
final class VerificationCheck {
  private static final int PASSES_PER_WORKLOAD = 3;

  /// How long the concurrent writes of [#damageAndRepair] get to reach every host.
  private static final Duration REPLICATION_TIME = Duration.ofSeconds(3);

  /// The ways to damage rows of `service`, with a number from 0 to 2 in place of `%1$d`.
  private static final List<String> DAMAGE =
      List.of(
          "UPDATE service SET name = name || '~' WHERE id %% 3 = %1$d",
          "UPDATE service SET name = '', port = 1 WHERE id %% 3 = %1$d",
          "DELETE FROM service WHERE id %% 3 = %1$d",
          "DELETE FROM service WHERE id %% 3 = %1$d; DELETE FROM service__vg_clock WHERE id %% 3 ="
              + " %1$d",
          "INSERT OR IGNORE INTO service (id) VALUES (%1$d), (1000000)",
          "DELETE FROM tag; DELETE FROM tag__vg_clock");

  private final World world;
  private final CommitLedger ledger;
  private final RandomGenerator random;
  private final int rangeRows;
  private @Nullable SimHost damaged;

  /// @param hasManyRows whether to use large key ranges, which keeps a pass short
  VerificationCheck(FullChecks checks, boolean hasManyRows) {
    world = checks.world;
    ledger = checks.ledger;
    random = world.seededRandom.stream("verification");
    rangeRows = hasManyRows ? 512 : 4 << random.nextInt(4);
  }

  /// Advances virtual time while some hosts compare their undamaged databases, which must not show
  /// a difference.
  void runWithoutFalseAlarms(Duration duration) {
    long end = world.schedule.elapsedNanos() + duration.toNanos();
    for (int left = PASSES_PER_WORKLOAD; left > 0; left--) {
      world.run(SeededRandom.between(Duration.ZERO, untilNanos(end).dividedBy(left), random));
      if (!ledger.hasForks()) { // an undetected fork is a real difference
        checkNoFalseAlarm();
      }
    }
    world.run(untilNanos(end));
  }

  private Duration untilNanos(long end) {
    return Duration.ofNanos(Math.max(1, end - world.schedule.elapsedNanos()));
  }

  /// Compares two random hosts, and fails if they report a difference.
  void checkNoFalseAlarm() {
    List<SimHost> up = upHosts();
    if (up.size() < 2) {
      return;
    }
    SimHost host = up.get(random.nextInt(up.size()));
    var pass = passOf(host);
    for (Difference found : pass.run(otherThan(host, up), VerifyOptions.Repair.NONE)) {
      // The only version that overwrote a write may be on a host that could not be asked. Merging
      // the older write is harmless then, but a dispute is always a false alarm.
      boolean isExcused =
          pass.missedAHost()
              && found.outcome() == Difference.Outcome.REPAIRABLE
              && found.kind() != Difference.Kind.EXTRA_ROW
              && found.kind() != Difference.Kind.ALTERED_VALUE;
      LazyAssert.check(isExcused, () -> host + " raised a false alarm: " + found);
    }
  }

  /// Damages the rows of one host of a converged cluster, and lets verification repair them while
  /// other hosts write. The caller must check that the cluster converges again.
  ///
  /// @param write submits a random transaction to a host
  void damageAndRepair(Consumer<SimHost> write) {
    List<SimHost> up = upHosts();
    if (up.size() < 3 || ledger.hasForks()) {
      return; // there would be no majority, or the rows might be contested
    }
    SimHost victim = up.get(random.nextInt(up.size()));
    alter(victim, DAMAGE.get(random.nextInt(DAMAGE.size())).formatted(random.nextInt(3)));
    for (int i = 0; i < 3; i++) {
      SimHost writer = otherThan(victim, up);
      world.schedule.after(
          SeededRandom.between(Duration.ZERO, VerificationPass.SETTLE_TIME.multipliedBy(2), random),
          () -> write.accept(writer));
    }
    if (random.nextBoolean()) {
      passOf(victim).run(otherThan(victim, up), VerifyOptions.Repair.LOCAL);
    } else {
      passOf(otherThan(victim, up)).run(victim, VerifyOptions.Repair.ALL);
    }
    world.run(REPLICATION_TIME);
  }

  /// Restarts a host with a damaged database.
  void alter(SimHost victim, String sql) {
    world.crash(victim);
    damage(victim.store, sql);
    ledger.setDamaged(true);
    damaged = victim;
    world.start(victim);
  }

  /// Lets the first host compare its rows with each other one, and repair both.
  void repairAll() {
    List<SimHost> up = upHosts();
    up.subList(1, up.size())
        .forEach(host -> passOf(up.getFirst()).run(host, VerifyOptions.Repair.ALL));
    ledger.setDamaged(false);
  }

  /// Gives the rows that were in flight during the first pass a second one, once all hosts have the
  /// same versions. Ends the period in which rows may be wrong.
  void repairRemainder() {
    List<SimHost> up = upHosts();
    if (damaged != null) {
      SimHost first = up.getFirst();
      for (SimHost host : up.subList(1, up.size())) {
        if (host == damaged
            || first == damaged && host == up.get(1)
            || host.store.digest().rows() != first.store.digest().rows()) {
          passOf(first).run(host, VerifyOptions.Repair.ALL);
        }
      }
    }
    ledger.setDamaged(false);
  }

  /// Changes a stopped host's database behind the back of the replication engine.
  private static void damage(HostStore store, String sql) {
    HostStore.Image disk = store.copyDisk();
    try (Connection connection = Connection.openMemory()) {
      connection.deserialize(((ReplicaConfig.Location.Image) disk.database()).bytes());
      connection.set(Setting.TRIGGERS, false);
      connection.exec(sql);
      store.replaceDisk(
          new HostStore.Image(
              new ReplicaConfig.Location.Image(connection.serialize()), disk.schemaChanged()));
    }
  }

  private VerificationPass passOf(SimHost host) {
    return new VerificationPass(world, host, rangeRows, random);
  }

  private List<SimHost> upHosts() {
    return world.hosts.stream().filter(SimHost::isUp).toList();
  }

  private SimHost otherThan(SimHost host, List<SimHost> among) {
    return among.get((among.indexOf(host) + 1 + random.nextInt(among.size() - 1)) % among.size());
  }
}
