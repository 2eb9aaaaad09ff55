package dev.verdigris.importer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.crr.CorrosionFile;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.SqlValue;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.SyncState;
import dev.verdigris.store.Replica;
import dev.verdigris.store.ReplicaConfig;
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
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Nodes of Corrosion of which each lacks versions of the others, whole or in part, when it is
/// imported from its own file.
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

  @TempDir private Path folder;

  /// One change as cr-sqlite tells it; column `-1` is the row's own record.
  private record Told(long row, String column, long value, long writes, long length, long seq) {}

  private record Version(int site, long number, List<Told> changes) {
    long lastSeq() {
      return changes.getLast().seq();
    }
  }

  /// What stands in a clock row.
  private record Clock(Told told, Version version) {}

  private static List<Version> history(Random random) {
    var heads = new long[SITES.size()];
    var lengths = new HashMap<Long, Long>();
    var writes = new HashMap<String, Long>();
    var history = new ArrayList<Version>();
    for (int i = 0; i < VERSIONS; i++) {
      int site = random.nextInt(SITES.size());
      var changes = new ArrayList<Told>();
      random
          .longs(1 + random.nextInt(4), 0, ROWS)
          .distinct()
          .forEach(
              row -> {
                long length = lengths.getOrDefault(row, 0L);
                boolean dies = length % 2 == 1 && random.nextInt(4) == 0;
                boolean isBorn = length % 2 == 0;
                if (dies || isBorn) {
                  lengths.put(row, ++length);
                }
                if (dies || isBorn && length > 1) {
                  changes.add(new Told(row, "-1", 0, length, length, changes.size()));
                }
                for (String column : dies ? List.<String>of() : COLUMNS) {
                  if (isBorn || random.nextBoolean()) {
                    long count = isBorn ? 1 : writes.getOrDefault(row + column, 0L) + 1;
                    writes.put(row + column, count);
                    changes.add(
                        new Told(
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

  /// Imports a node that lacks some versions of others.
  private Path node(int own, List<Version> history, Random random) throws IOException {
    var clocks = new TreeMap<Long, Map<String, Clock>>();
    Path from = folder.resolve(own + ".corrosion");
    try (var file = new CorrosionFile(from)) {
      file.exec(SCHEMA);
      file.replicate("t", List.of("id"));
      for (int site = 0; site < SITES.size(); site++) {
        file.site((site - own + SITES.size()) % SITES.size(), SITES.get(site));
      }
      var heads = new long[SITES.size()];
      for (Version version : history) {
        heads[version.site()] = version.number();
        if (version.site() == own || random.nextInt(5) > 0) {
          version.changes().forEach(told -> merge(clocks, new Clock(told, version)));
        } else if (version.lastSeq() == 0 || random.nextBoolean()) {
          file.gap(SITES.get(version.site()), version.number(), version.number());
        } else {
          writePiece(file, version, random);
        }
      }
      for (int site = 0; site < SITES.size(); site++) {
        file.head(SITES.get(site), heads[site]);
      }
      clocks.forEach((row, cells) -> writeRow(file, own, row, cells));
    }
    Path to = folder.resolve(own + ".db");
    CorrosionImport.run(
        new CorrosionImport.Request(from, to, null, ActorId.NIL, new Timestamp(5)),
        ImportProgress.NONE);
    return to;
  }

  private static void merge(Map<Long, Map<String, Clock>> clocks, Clock clock) {
    Told told = clock.told();
    Map<String, Clock> cells = clocks.computeIfAbsent(told.row(), _ -> new TreeMap<>());
    long length = cells.values().stream().mapToLong(cell -> cell.told().length()).max().orElse(0);
    if (told.length() > length) {
      cells.clear();
      if (told.length() > 1) { // a cell of a life nobody has told of tells of it
        cells.put(
            "-1",
            new Clock(
                new Told(told.row(), "-1", 0, told.length(), told.length(), told.seq()),
                clock.version()));
      }
    }
    if (told.length() >= length) {
      cells.merge(
          told.column(),
          clock,
          (before, after) -> after.told().writes() > before.told().writes() ? after : before);
    }
  }

  private static void writePiece(CorrosionFile file, Version version, Random random) {
    long first = random.nextLong(version.lastSeq() + 1);
    long last =
        first == 0
            ? random.nextLong(version.lastSeq())
            : random.nextLong(first, version.lastSeq() + 1);
    String site = SITES.get(version.site());
    file.piece(site, version.number(), first, last, version.lastSeq());
    for (Told told : version.changes().subList((int) first, (int) last + 1)) {
      file.waiting(
          site,
          version.number(),
          told.seq(),
          "t",
          SqlValue.of(told.row()),
          told.column(),
          SqlValue.of(told.value()),
          told.writes(),
          told.length());
    }
  }

  private static void writeRow(CorrosionFile file, int own, long row, Map<String, Clock> cells) {
    file.key("t", row + 1, SqlValue.of(row));
    var values = new ArrayList<SqlValue>(List.of(SqlValue.of(row)));
    cells.forEach(
        (column, clock) ->
            file.clock(
                "t",
                row + 1,
                column,
                clock.told().writes(),
                clock.version().number(),
                (clock.version().site() - own + SITES.size()) % SITES.size(),
                clock.told().seq(),
                "7"));
    for (String column : COLUMNS) {
      Clock clock = cells.get(column);
      values.add(clock == null ? SqlValue.NULL : SqlValue.of(clock.told().value()));
    }
    if (cells.values().stream().allMatch(clock -> clock.told().length() % 2 == 1)) {
      file.insert("t", values);
    }
  }

  /// Lets one of them write, forget what is overwritten, or hear of another.
  private static void live(List<Replica> replicas, Random random) {
    Replica one = replicas.get(random.nextInt(replicas.size()));
    long row = random.nextInt(ROWS);
    switch (random.nextInt(5)) {
      case 0 ->
          one.transact(
              session ->
                  session.execute(
                      "INSERT OR REPLACE INTO t VALUES (" + row + ", 'new', " + row + ")"));
      case 1 ->
          one.transact(session -> session.execute("UPDATE t SET a = 'newer' WHERE id = " + row));
      case 2 -> one.transact(session -> session.execute("DELETE FROM t WHERE id = " + row));
      case 3 -> one.pruneLog();
      default -> sync(replicas.get(random.nextInt(replicas.size())), one);
    }
  }

  private static void sync(Replica from, Replica to) {
    var told = new ArrayList<Changeset>();
    Needs.between(new SyncState(to.books()), new SyncState(from.books()), to.actor())
        .forEach(need -> from.read(need, told::add));
    to.apply(told);
  }

  static LongStream seeds() {
    return LongStream.range(0, Long.getLong("verdigris.import.seeds", 8));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void nodesThatLackVersionsOfEachOtherMeet(long seed) throws IOException {
    var random = new Random(seed);
    var clock = new HybridClock(() -> 1_700_000_000_000_000_000L);
    List<Version> history = history(random);
    var replicas = new ArrayList<Replica>();
    try {
      for (int site = 0; site < SITES.size(); site++) {
        replicas.add(Replica.open(ReplicaConfig.file(node(site, history, random), null), clock));
      }
      Replica late = Replica.open(ReplicaConfig.memory(new ActorId(9, 9)), clock);
      replicas.add(late);
      late.applySchema(List.of(SCHEMA));
      for (int step = 0; step < 40; step++) {
        live(replicas, random);
      }
      for (int round = 0; round < 3; round++) {
        for (Replica from : replicas) {
          replicas.forEach(to -> sync(from, to));
        }
      }
      assertThat(replicas)
          .as("seed %d", seed)
          .allSatisfy(
              replica -> assertThat(replica.books().values()).allMatch(book -> book.isComplete()));
      assertThat(replicas)
          .as("seed %d", seed)
          .extracting(replica -> replica.digest().rows())
          .containsOnly(replicas.getFirst().digest().rows());
    } finally {
      replicas.forEach(Replica::close);
    }
  }
}
