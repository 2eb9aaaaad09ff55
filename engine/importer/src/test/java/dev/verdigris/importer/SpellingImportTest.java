package dev.verdigris.importer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.SqlValue;
import dev.verdigris.model.Timestamp;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.database.Replica;
import dev.verdigris.time.HybridClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Imports Corrosion nodes whose key has a collation from their own files. Some lag behind, and
/// some have diverged, as happens in Corrosion when changes to one spelling of a key hit the row of
/// another.
class SpellingImportTest {
  private static final String WRITER = "11111111111141118111111111111111";
  private static final List<String> OTHERS =
      List.of("22222222222242228222222222222222", "00000000000040008000000000000000");
  private static final List<String> SPELLINGS = List.of("a", "A", "bb", "bB", "BB", "C");
  private static final int VERSIONS = 25;

  @TempDir private Path directory;

  /// The cr-sqlite clocks of one spelling: the sentinel, if any, and the only cell, if the row is
  /// live.
  private record Clock(long length, long sentinelVersion, long writes, long cellVersion) {
    boolean isAlive() {
      return length % 2 == 1;
    }
  }

  private record Row(String spelling, long value) {}

  /// Models the writer's table under cr-sqlite's rules for local writes.
  private static final class CrsqliteModel {
    final Map<String, Clock> clocks = new TreeMap<>();
    final Map<String, Row> rows = new TreeMap<>();

    void write(long version, RandomGenerator random) {
      String spelling = SPELLINGS.get(random.nextInt(SPELLINGS.size()));
      String name = spelling.toLowerCase(Locale.ROOT);
      Row row = rows.get(name);
      long value = random.nextLong(1_000);
      if (row == null) {
        insert(spelling, version, 1);
        rows.put(name, new Row(spelling, value));
      } else if (random.nextInt(3) == 0) {
        delete(row.spelling(), version);
        rows.remove(name);
      } else if (row.spelling().equals(spelling)) {
        clocks.computeIfPresent(
            spelling,
            (_, clock) ->
                new Clock(clock.length(), clock.sentinelVersion(), clock.writes() + 1, version));
        rows.put(name, new Row(spelling, value));
      } else { // models UPDATE n SET id = spelling
        long writes = Objects.requireNonNull(clocks.get(row.spelling())).writes();
        delete(row.spelling(), version);
        insert(spelling, version, writes + 1);
        rows.put(name, new Row(spelling, row.value()));
      }
    }

    private void insert(String spelling, long version, long writes) {
      Clock before = clocks.get(spelling);
      clocks.put(
          spelling,
          before == null
              ? new Clock(1, 0, writes, version)
              : new Clock(before.length() + 1, version, writes, version));
    }

    private void delete(String spelling, long version) {
      clocks.computeIfPresent(spelling, (_, clock) -> new Clock(clock.length() + 1, version, 0, 0));
    }
  }

  private Path importNode(
      String owner, List<String> others, long versions, long seed, boolean differs)
      throws IOException {
    var model = new CrsqliteModel();
    var random = new Random(seed);
    for (long version = 1; version <= versions; version++) {
      model.write(version, random);
    }
    Path from = directory.resolve(owner + ".corrosion");
    try (var file = new CorrosionFile(from)) {
      file.exec("CREATE TABLE n(id TEXT COLLATE NOCASE PRIMARY KEY NOT NULL, a)");
      file.replicate("n", List.of("id"));
      file.site(0, owner);
      for (int i = 0; i < others.size(); i++) {
        file.site(i + 1L, others.get(i));
      }
      long writer = owner.equals(WRITER) ? 0 : 1;
      long key = 0;
      for (Map.Entry<String, Clock> entry : model.clocks.entrySet()) {
        Clock clock = entry.getValue();
        file.key("n", ++key, SqlValue.of(entry.getKey()));
        if (clock.sentinelVersion() > 0) {
          file.clock("n", key, "-1", clock.length(), clock.sentinelVersion(), writer, 0, "1");
        }
        if (clock.isAlive()) {
          file.clock("n", key, "a", clock.writes(), clock.cellVersion(), writer, 1, "1");
        }
      }
      for (Row row : model.rows.values()) {
        boolean hasOtherSpelling =
            model.clocks.keySet().stream()
                .anyMatch(other ->
                    other.equalsIgnoreCase(row.spelling()) && !other.equals(row.spelling()));
        boolean isLost = differs && hasOtherSpelling && random.nextInt(4) == 0;
        boolean showsOther = differs && hasOtherSpelling && random.nextInt(4) == 0;
        if (!isLost) {
          file.insert(
              "n",
              List.of(
                  SqlValue.of(row.spelling()),
                  SqlValue.of(row.value() + (showsOther ? 1_000 : 0))));
        }
      }
      file.head(WRITER, versions);
    }
    Path to = directory.resolve(owner + ".db");
    CorrosionImport.run(
        new CorrosionImport.Request(from, to, null, ActorId.NIL, new Timestamp(5)),
        ImportProgress.NONE);
    Files.delete(from);
    return to;
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
  @Tag("long")
  void nodesImportedWithDivergentSpellingsConverge(long seed) throws IOException {
    var random = new Random(seed);
    var clock = new HybridClock(() -> 1_700_000_000_000_000_000L);
    var replicas = new ArrayList<Replica>();
    try {
      replicas.add(
          Replica.open(
              ReplicaConfig.file(importNode(WRITER, OTHERS, VERSIONS, seed, false), null), clock));
      for (String owner : OTHERS) {
        long versions = random.nextBoolean() ? VERSIONS : random.nextLong(1, VERSIONS);
        replicas.add(
            Replica.open(
                ReplicaConfig.file(importNode(owner, List.of(WRITER), versions, seed, true), null),
                clock));
      }
      Replica late = Replica.open(ReplicaConfig.memory(new ActorId(9, 9)), clock);
      replicas.add(late);
      late.applySchema(List.of("CREATE TABLE n(id TEXT COLLATE NOCASE PRIMARY KEY NOT NULL, a)"));
      for (int round = 0; round < 2; round++) {
        for (Replica from : replicas) {
          replicas.forEach(to -> LaggingImportTest.sync(from, to));
        }
      }
      assertThat(replicas)
          .as("seed %d", seed)
          .extracting(Replica::digest)
          .containsOnly(late.digest());
    } finally {
      replicas.forEach(Replica::close);
    }
  }
}
