package dev.verdigris.importer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.SqlValue;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.SyncState;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.database.Replica;
import dev.verdigris.sync.Needs;
import dev.verdigris.time.HybridClock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Imports Corrosion nodes from their own files while each is missing some of the others' versions,
/// entirely or in part.
@Tag("long")
class LaggingImportTest {
  private static final List<String> SITES =
      List.of(
          "11111111111141118111111111111111",
          "22222222222242228222222222222222",
          "33333333333343338333333333333333");
  private static final String SCHEMA = "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a, b)";
  private static final List<String> COLUMNS = List.of("a", "b");
  private static final int VERSIONS = 120;
  private static final int ROWS = 25;

  @TempDir private Path directory;

  /// One cr-sqlite change. Column `-1` is the sentinel.
  private record SourceChange(
      long row, String column, long value, long writes, long length, long seq) {}

  private record Version(int site, long number, List<SourceChange> changes) {
    long lastSeq() {
      return changes.getLast().seq();
    }
  }

  /// The contents of a clock row.
  private record Clock(SourceChange change, Version version) {}

  private static List<Version> history(Random random) {
    var heads = new long[SITES.size()];
    var lengths = new HashMap<Long, Long>();
    var writes = new HashMap<String, Long>();
    var history = new ArrayList<Version>();
    for (int i = 0; i < VERSIONS; i++) {
      int site = random.nextInt(SITES.size());
      var changes = new ArrayList<SourceChange>();
      random
          .longs(1 + random.nextInt(4), 0, ROWS)
          .distinct()
          .forEach(row -> {
            long length = lengths.getOrDefault(row, 0L);
            boolean isDeleted = length % 2 == 1 && random.nextInt(4) == 0;
            boolean isInserted = length % 2 == 0;
            if (isDeleted || isInserted) {
              lengths.put(row, ++length);
            }
            if (isDeleted || isInserted && length > 1) {
              changes.add(new SourceChange(row, "-1", 0, length, length, changes.size()));
            }
            for (String column : isDeleted ? List.<String>of() : COLUMNS) {
              if (isInserted || random.nextBoolean()) {
                long count = isInserted ? 1 : writes.getOrDefault(row + column, 0L) + 1;
                writes.put(row + column, count);
                changes.add(
                    new SourceChange(
                        row, column, random.nextInt(1_000), count, length, changes.size()));
              }
            }
          });
      if (!changes.isEmpty()) {
        history.add(new Version(site, ++heads[site], changes));
      }
    }
    return history;
  }

  /// Imports a node that is missing some remote versions.
  private Path importNode(int owner, List<Version> history, Random random) throws IOException {
    var clocks = new TreeMap<Long, Map<String, Clock>>();
    Path from = directory.resolve(owner + ".corrosion");
    try (var file = new CorrosionFile(from)) {
      file.exec(SCHEMA);
      file.replicate("t", List.of("id"));
      for (int site = 0; site < SITES.size(); site++) {
        file.site((site - owner + SITES.size()) % SITES.size(), SITES.get(site));
      }
      var heads = new long[SITES.size()];
      for (Version version : history) {
        heads[version.site()] = version.number();
        if (version.site() == owner || random.nextInt(5) > 0) {
          version.changes().forEach(change -> merge(clocks, new Clock(change, version)));
        } else if (version.lastSeq() == 0 || random.nextBoolean()) {
          file.gap(SITES.get(version.site()), version.number(), version.number());
        } else {
          writePartialVersion(file, version, random);
        }
      }
      for (int site = 0; site < SITES.size(); site++) {
        file.head(SITES.get(site), heads[site]);
      }
      clocks.forEach((row, cells) -> writeRow(file, owner, row, cells));
    }
    Path to = directory.resolve(owner + ".db");
    CorrosionImport.run(
        new CorrosionImport.Request(from, to, null, ActorId.NIL, new Timestamp(5)),
        ImportProgress.NONE);
    return to;
  }

  private static void merge(Map<Long, Map<String, Clock>> clocks, Clock clock) {
    SourceChange change = clock.change();
    Map<String, Clock> cells = clocks.computeIfAbsent(change.row(), _ -> new TreeMap<>());
    long length = cells.values().stream().mapToLong(cell -> cell.change().length()).max().orElse(0);
    if (change.length() > length) {
      cells.clear();
      if (change.length() > 1) { // a cell with a higher causal length implies a sentinel
        cells.put(
            "-1",
            new Clock(
                new SourceChange(
                    change.row(), "-1", 0, change.length(), change.length(), change.seq()),
                clock.version()));
      }
    }
    if (change.length() >= length) {
      cells.merge(
          change.column(),
          clock,
          (before, after) -> after.change().writes() > before.change().writes() ? after : before);
    }
  }

  private static void writePartialVersion(CorrosionFile file, Version version, Random random) {
    long first = random.nextLong(version.lastSeq() + 1);
    long last =
        first == 0
            ? random.nextLong(version.lastSeq())
            : random.nextLong(first, version.lastSeq() + 1);
    String site = SITES.get(version.site());
    file.receivedRange(site, version.number(), first, last, version.lastSeq());
    for (SourceChange change : version.changes().subList((int) first, (int) last + 1)) {
      file.bufferedChange(
          site,
          version.number(),
          change.seq(),
          "t",
          SqlValue.of(change.row()),
          change.column(),
          SqlValue.of(change.value()),
          change.writes(),
          change.length());
    }
  }

  private static void writeRow(CorrosionFile file, int owner, long row, Map<String, Clock> cells) {
    file.key("t", row + 1, SqlValue.of(row));
    var values = new ArrayList<SqlValue>(List.of(SqlValue.of(row)));
    cells.forEach((column, clock) ->
        file.clock(
            "t",
            row + 1,
            column,
            clock.change().writes(),
            clock.version().number(),
            (clock.version().site() - owner + SITES.size()) % SITES.size(),
            clock.change().seq(),
            "7"));
    for (String column : COLUMNS) {
      Clock clock = cells.get(column);
      values.add(clock == null ? SqlValue.NULL : SqlValue.of(clock.change().value()));
    }
    if (cells.values().stream().allMatch(clock -> clock.change().length() % 2 == 1)) {
      file.insert("t", values);
    }
  }

  /// Makes a random replica write, prune its log or sync with another.
  private static void randomStep(List<Replica> replicas, Random random) {
    Replica one = replicas.get(random.nextInt(replicas.size()));
    long row = random.nextInt(ROWS);
    switch (random.nextInt(5)) {
      case 0 ->
          one.transact(session ->
              session.execute("INSERT OR REPLACE INTO t VALUES (" + row + ", 'new', " + row + ")"));
      case 1 ->
          one.transact(session -> session.execute("UPDATE t SET a = 'newer' WHERE id = " + row));
      case 2 -> one.transact(session -> session.execute("DELETE FROM t WHERE id = " + row));
      case 3 -> one.pruneLog();
      default -> sync(replicas.get(random.nextInt(replicas.size())), one);
    }
  }

  static void sync(Replica from, Replica to) {
    var changesets = new ArrayList<Changeset>();
    Needs.between(
            new SyncState(to.versionVector()), new SyncState(from.versionVector()), to.actor())
        .forEach(need -> from.read(need, changesets::add));
    to.apply(changesets);
  }

  static LongStream seeds() {
    return LongStream.range(0, Long.getLong("verdigris.import.seeds", 8));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void nodesImportedWithMissingVersionsConverge(long seed) throws IOException {
    var random = new Random(seed);
    var clock = new HybridClock(() -> 1_700_000_000_000_000_000L);
    List<Version> history = history(random);
    var replicas = new ArrayList<Replica>();
    try {
      for (int site = 0; site < SITES.size(); site++) {
        replicas.add(
            Replica.open(ReplicaConfig.file(importNode(site, history, random), null), clock));
      }
      Replica late = Replica.open(ReplicaConfig.memory(new ActorId(9, 9)), clock);
      replicas.add(late);
      late.applySchema(List.of(SCHEMA));
      for (int step = 0; step < 40; step++) {
        randomStep(replicas, random);
      }
      for (int round = 0; round < 3; round++) {
        for (Replica from : replicas) {
          replicas.forEach(to -> sync(from, to));
        }
      }
      assertThat(replicas)
          .as("seed %d", seed)
          .allSatisfy(replica ->
              assertThat(replica.versionVector().values())
                  .allMatch(versions -> versions.isComplete()));
      assertThat(replicas)
          .as("seed %d", seed)
          .extracting(replica -> replica.digest().rows())
          .containsOnly(replicas.getFirst().digest().rows());
    } finally {
      replicas.forEach(Replica::close);
    }
  }
}
