package dev.verdigris.sim;

import dev.verdigris.crr.check.Checker;
import dev.verdigris.crr.types.CheckProgress;
import dev.verdigris.crr.types.CheckReport;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.RangeSet;
import dev.verdigris.sim.check.LazyAssert;
import dev.verdigris.sim.network.RegionLatency;
import dev.verdigris.sim.schedule.SeededRandom;
import dev.verdigris.verify.KeyRange;
import dev.verdigris.verify.RowState;
import dev.verdigris.verify.TableRef;
import dev.verdigris.verify.VerifyOptions;
import dev.verdigris.verify.VerifyRequest;
import dev.verdigris.verify.VerifyResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A generated history of two to seven nodes that collect tombstones after a week, through absences of up
/// to a year. Each episode has a fault and some writes to few keys, and then skips idle time. Short episodes
/// end in the middle of a sync or a comparison. [UncollectedRows] judges the result.
final class AbsenceRun {
  private static final int EPISODES = 20;
  private static final int KEYS = 5;
  private static final int CONVERGENCE_ROUNDS_MAX = 40;

  private static final List<String> TABLES =
      List.of(
          "CREATE TABLE customer (id INTEGER PRIMARY KEY NOT NULL, email TEXT UNIQUE, fax TEXT)",
          "CREATE TABLE purchase (id INTEGER PRIMARY KEY NOT NULL, item TEXT, customer INTEGER"
              + " REFERENCES customer ON DELETE CASCADE)",
          "CREATE TABLE discovery_kv (key TEXT PRIMARY KEY NOT NULL, value BLOB, flags INTEGER)");

  /// `$key` stands for a random key, and `$value` for a value that no other statement writes.
  private static final List<String> INSERTS =
      List.of(
          "INSERT INTO service VALUES ($key, 'n$value', $value, '')",
          "INSERT OR REPLACE INTO service VALUES ($key, 'r$value', $value, '')",
          "INSERT INTO tag VALUES ('h', 't$key')",
          "INSERT INTO piece VALUES (1, $key, 'b$value')",
          "INSERT INTO customer (id, email) VALUES ($key, 'e' || ($value % 12))",
          "INSERT INTO purchase SELECT $key, 'i$value', max(id) FROM customer",
          "INSERT INTO discovery_kv VALUES ('k$key', 'v$value', 0)",
          "INSERT INTO note VALUES ($key, 'b$value')");

  private static final List<String> UPDATES =
      List.of(
          "UPDATE service SET port = $value WHERE id % 4 = $key % 4",
          "UPDATE service SET name = 'u$value', note = 'u$value' WHERE id = $key",
          "UPDATE piece SET body = 'u$value' WHERE number = $key",
          "UPDATE customer SET fax = 'f$value' WHERE id = $key",
          "UPDATE customer SET phone = 'p$value' WHERE id = $key",
          "UPDATE discovery_kv SET value = 'u$value' WHERE key = 'k$key'",
          "UPDATE purchase SET item = 'u$value' WHERE id = $key");

  private static final List<String> DELETES =
      List.of(
          "DELETE FROM service WHERE id % 4 = $key % 4",
          "DELETE FROM tag WHERE tag = 't$key'",
          "DELETE FROM piece WHERE number = $key",
          "DELETE FROM customer WHERE id = $key",
          "DELETE FROM purchase WHERE id = $key",
          "DELETE FROM discovery_kv WHERE key = 'k$key'",
          "DELETE FROM note WHERE id = $key");

  private static final List<String> DDL =
      List.of(
          "CREATE TABLE note (id INTEGER PRIMARY KEY NOT NULL, body TEXT)",
          "DROP TABLE note",
          "ALTER TABLE customer DROP COLUMN fax",
          "ALTER TABLE customer ADD COLUMN phone TEXT",
          "ALTER TABLE note RENAME COLUMN body TO content");

  private final UncollectedRows oracle = new UncollectedRows();
  private final World world;
  private final RandomGenerator random;
  private final List<int[]> cuts = new ArrayList<>();
  private final Map<SimHost, Backup> backups = new LinkedHashMap<>();
  private final List<SteppedCollection> collections = new ArrayList<>();
  private int lastValue;

  private record Backup(ActorId actor, HostStore.Image image) {}

  /// @param removed the rows that stale nodes removed by comparing their keys
  record Result(long removed, UncollectedRows.Revivals revivals, Set<Threshold> crossed) {}

  private AbsenceRun(long seed, BugInjection bugs) {
    var seeded = new SeededRandom(seed);
    random = seeded.stream("absences");
    world =
        new World(
            new WorldConfig(
                new RegionLatency(random.nextInt(2, 8), seeded.stream("places")),
                SmallLimits.protocols(seed).withRetention(Duration.ofDays(7)),
                ServiceTimes.MEASURED,
                (_, actor) -> new FaultyStore(actor, ClientDdl.NO_INITIAL_TABLES),
                oracle,
                bugs,
                SmallLimits.keyComparison(seed)),
            seeded);
    if (SmallLimits.applyTo(seed)) {
      for (SimHost host : world.hosts) {
        collections.add(new SteppedCollection(seeded.stream("collection " + host.index)));
        FaultyStore.of(host).collectInSteps(collections.getLast());
      }
    }
  }

  static Result run(long seed, BugInjection bugs) {
    var run = new AbsenceRun(seed, bugs);
    try {
      return run.runEpisodes();
    } catch (RuntimeException | Error failure) {
      throw new AssertionError(
          failure.getMessage()
              + "\n  replay: build/simulate --seed "
              + seed
              + " AbsenceSimulationTest",
          failure);
    } finally {
      run.world.hosts.forEach(SimHost::close);
    }
  }

  private Result runEpisodes() {
    world.hosts.forEach(world::start);
    TABLES.forEach(table -> write(world.hosts.getFirst(), table));
    for (int i = 0; i < 4 * KEYS; i++) {
      write(world.hosts.getFirst(), pick(INSERTS));
    }
    world.run(Duration.ofSeconds(5));
    partition();
    for (int i = 0; i < EPISODES; i++) {
      injectFault(pick(world.hosts));
      Duration length =
          Duration.ofMillis(random.nextInt(4) == 0 ? random.nextInt(50, 1_500) : 12_000);
      for (int left = random.nextInt(14); left > 0; left--) {
        String statement =
            pick(random.nextInt(40) == 0 ? DDL : pick(List.of(INSERTS, UPDATES, DELETES)));
        world.schedule.after(
            SeededRandom.between(Duration.ZERO, length, random),
            () -> write(pick(world.hosts), statement));
      }
      if (random.nextInt(8) == 0) {
        verify(pick(world.hosts), pick(world.hosts));
      }
      world.run(length);
      upHosts().forEach(oracle::readList);
      world.schedule.skip(
          Duration.ofHours(pick(List.of(0, 1, 30, 200, 200, 200, random.nextInt(365 * 24)))));
    }
    converge();
    world.hosts.forEach(oracle::readList);
    List<UncollectedRows.Revivals> revivals = world.hosts.stream().map(oracle::judge).toList();
    SimHost checked = pick(world.hosts);
    CheckReport report =
        Checker.check(FaultyStore.of(checked).replica().connection(), CheckProgress.NONE);
    LazyAssert.check(
        report.findings().isEmpty(), () -> checked + " fails its check: " + report.findings());
    return new Result(world.counters.missedDeletions, revivals.getFirst(), crossedThresholds());
  }

  private Set<Threshold> crossedThresholds() {
    var crossed = new TreeSet<Threshold>();
    if (world.counters.furtherKeyPages > 0) {
      crossed.add(Threshold.KEY_PAGES);
    }
    if (world.counters.requestsAfterRemoval > 0) {
      crossed.add(Threshold.EARLY_REMOVAL);
    }
    if (collections.stream().anyMatch(SteppedCollection::hasRemovedAfterSuspension)) {
      crossed.add(Threshold.SUSPENDED_COLLECTION);
    }
    return crossed;
  }

  private void injectFault(SimHost host) {
    switch (random.nextInt(18)) {
      case 0, 1, 2 -> partition();
      case 3 -> heal();
      case 4, 5 -> world.crash(host);
      case 6, 7 -> startAll();
      case 8 -> cutPower(host);
      case 9, 10 -> backUpOrRestore(host);
      case 11 -> setClockError(host, Duration.ofDays(pick(List.of(60, -60, 1))));
      case 12, 13 -> world.hosts.forEach(each -> setClockError(each, Duration.ZERO));
      default -> {}
    }
  }

  private void partition() {
    heal();
    int[] sides = random.ints(world.hosts.size(), 0, random.nextInt(2, 4)).toArray();
    for (int from = 0; from < sides.length; from++) {
      for (int to = 0; to < sides.length; to++) {
        if (sides[from] != sides[to]) {
          world.network.cut(from, to);
          cuts.add(new int[] {from, to});
        }
      }
    }
  }

  private void heal() {
    cuts.forEach(link -> world.network.restore(link[0], link[1]));
    cuts.clear();
  }

  private void startAll() {
    world.hosts.stream().filter(host -> !host.isUp()).forEach(world::start);
  }

  private void cutPower(SimHost host) {
    if (host.isUp() && host.actorEndsAfter == null) {
      world.crash(host);
      FaultyStore.of(host).loseUnsynced();
      host.actorEndsAfter = Long.MAX_VALUE;
      world.start(host);
    }
  }

  /// Restores a backup, which gets a new actor, or a disk image, which forks the old one. No protocol can
  /// recover what only the overwritten disk had, so another host must have the same rows.
  private void backUpOrRestore(SimHost host) {
    if (!host.isUp() || host.actorEndsAfter != null) {
      return;
    }
    Backup backup = backups.putIfAbsent(host, new Backup(host.actor, host.store.copyDisk()));
    Optional<SimHost> twin =
        upHosts().stream()
            .filter(other -> other != host && difference(host, other) == null)
            .findFirst();
    if (backup != null && twin.isPresent()) {
      twin.get().store.syncDisk();
      world.crash(host);
      host.actor = backup.actor();
      host.actorEndsAfter = random.nextBoolean() ? Long.MAX_VALUE : null;
      host.store.replaceDisk(backup.image());
      host.checker.onDataLoss();
      world.start(host);
    }
  }

  private void setClockError(SimHost host, Duration error) {
    host.shiftClock(error.minusNanos(host.unixNanos() - world.trueUnixNanos()));
  }

  private void write(SimHost host, String statement) {
    String sql =
        statement
            .replace("$key", Integer.toString(random.nextInt(KEYS)))
            .replace("$value", Integer.toString(++lastValue));
    SimProcess process = host.process();
    if (process != null) {
      process.transact(List.of(Workload.Sql.of(sql)));
    }
  }

  /// Runs a pass of the background verification.
  private void verify(SimHost host, SimHost peer) {
    if (host != peer) {
      new VerificationPass(world, host, 512, random).run(peer, VerifyOptions.Repair.LOCAL);
    }
  }

  private void converge() {
    heal();
    world.hosts.forEach(host -> setClockError(host, Duration.ZERO));
    startAll();
    SimHost first = world.hosts.getFirst();
    for (int round = 0; round < CONVERGENCE_ROUNDS_MAX; round++) {
      world.run(Duration.ofSeconds(30));
      List<SimHost> differing =
          world.hosts.stream().filter(host -> difference(host, first) != null).toList();
      if (differing.isEmpty()) {
        return;
      }
      for (SimHost host : differing) {
        if (DiskCopies.unrecovered(host, first) == null) {
          verify(host, first);
          verify(first, host);
        }
      }
    }
    throw new AssertionError(
        "the nodes do not converge: "
            + world.hosts.stream()
                .map(host -> difference(host, first))
                .filter(Objects::nonNull)
                .toList());
  }

  private static @Nullable String difference(SimHost host, SimHost other) {
    String versions = DiskCopies.unrecovered(host, other);
    if (versions != null || host == other) {
      return versions;
    }
    boolean isEqual =
        host.store.digest().rows() == other.store.digest().rows()
            && liveRows(host).equals(liveRows(other));
    return isEqual ? null : host + " and " + other + " have different rows";
  }

  /// Returns the causal lengths and values of a host's rows, including those that its schema does not show.
  private static Set<String> liveRows(SimHost host) {
    FaultyStore store = FaultyStore.of(host);
    var rows = new TreeSet<String>();
    for (TableRef table :
        ((VerifyResponse.TableList) store.verify(new VerifyRequest.ListTables())).tables()) {
      var all =
          new VerifyRequest.ListRows(
              table,
              new KeyRange(null, null),
              VerifyRequest.KEYS_MAX,
              RangeSet.of(0, VerifyRequest.BUCKETS_MAX));
      List<PackedKey> keys =
          List.copyOf(((VerifyResponse.RowHashes) store.verify(all)).hashes().keySet());
      var fetched = (VerifyResponse.Rows) store.verify(new VerifyRequest.Fetch(table, keys, false));
      for (RowState row : fetched.rows()) {
        var cells = new TreeMap<>(row.cells());
        fetched.droppedColumns().forEach(cells::remove);
        rows.add(
            table
                + " "
                + row.key()
                + " "
                + new RowState(
                        row.key(), row.causalLength(), null, cells, row.isDamaged(), List.of())
                    .fingerprint());
      }
    }
    return rows;
  }

  private List<SimHost> upHosts() {
    return world.hosts.stream().filter(SimHost::isUp).toList();
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
