package dev.verdigris.store.database;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.crr.versions.Chunks;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SeqRange;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Need;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.time.HybridClock;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests transactions that are too large to hold in memory.
class LargeVersionTest {
  private static final String TABLE = "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a, b)";

  /// Enough for [#FILL] to span several merge slices and several read batches.
  private static final int ROWS = 3_000;

  private static final String NUMBERS =
      "WITH RECURSIVE n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < " + ROWS + ") ";
  private static final String FILL =
      NUMBERS + "INSERT INTO t SELECT i, format('%0200d', i), i FROM n";

  private final HybridClock clock = new HybridClock(() -> 1_700_000_000_000_000_000L);
  private final List<Replica> opened = new ArrayList<>();

  @AfterEach
  void close() {
    Replicas.checkAndClose(opened);
  }

  @Test
  @Tag("long")
  void smallHeapMergesAndRelaysLargeVersionButRejectsOversizedWrite(@TempDir Path directory)
      throws Exception {
    String classes =
        System.getProperty("java.class.path")
            + File.pathSeparator
            + System.getProperty("jdk.module.path", "");
    Process child =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "-Xmx32m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classes,
                SmallHeap.class.getName(),
                directory.toString())
            .redirectErrorStream(true)
            .start();
    try {
      String output = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

      assertThat(output)
          .contains(
              "merged " + SmallHeap.ROWS,
              "relayed " + SmallHeap.ROWS,
              "more rows than this node's heap allows",
              "remaining " + SmallHeap.ROWS);
      assertThat(child.waitFor()).as(output).isZero();
    } finally {
      child.destroyForcibly();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void chunksMayOverlapAndArriveInAnyOrder(int seed) {
    Replica one = open(TABLE);
    Replica two = open(TABLE);
    write(one, FILL);
    var random = new Random(seed);
    List<Changeset> chunks = Peers.writtenBy(one);
    Changeset.Full complete = joined(chunks);
    for (int i = 0; i < 30; i++) {
      int first = random.nextInt(ROWS);
      chunks.add(part(complete, first, Math.min(ROWS - 1, first + random.nextInt(500))));
    }
    Collections.shuffle(chunks, random);

    applySingly(two, chunks);

    assertThat(two.digest()).isEqualTo(one.digest());
    assertThat(joined(all(two, one))).isEqualTo(complete);
  }

  /// In versions imported from Corrosion, each cell has its own sequence number.
  @Test
  void rowSplitAcrossChunksIsWrittenAtomically() {
    String checked =
        "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a, b, "
            + "CHECK ((a IS NULL) = (b IS NULL)))";
    Replica one = open(checked);
    Replica two = open(checked);
    write(one, FILL);
    Changeset.Full complete = joined(Peers.writtenBy(one));
    var cells = new ArrayList<Change>();
    for (Change cell : complete.changes()) {
      cells.add(
          new Change(
              cell.table(),
              cell.key(),
              cell.column(),
              cell.value(),
              cell.columnVersion(),
              cell.causalLength(),
              new Seq(cells.size())));
    }
    var last = new Seq(cells.size() - 1L);
    var spread =
        new Changeset.Full(
            complete.actor(),
            complete.version(),
            cells,
            SeqRange.upTo(last),
            last,
            complete.timestamp());
    var chunks = new ArrayList<Changeset>(List.of(part(spread, 0, 0)));
    for (long first = 1; first <= last.value(); first += 100) {
      chunks.add(part(spread, first, Math.min(last.value(), first + 99)));
    }

    applySingly(two, chunks);

    assertThat(two.digest().rows()).isEqualTo(one.digest().rows());
  }

  @Test
  void unknownTableInLastChunkIsStored() {
    String later = "CREATE TABLE u(id INTEGER PRIMARY KEY NOT NULL, n)";
    Replica one = open(TABLE, later);
    Replica two = open(TABLE);
    write(one, FILL, "INSERT INTO u VALUES (1, 2)");

    applySingly(two, Peers.writtenBy(one));
    two.applySchema(List.of(TABLE, later));

    assertThat(two.digest()).isEqualTo(one.digest());
  }

  @Test
  void versionWithRejectedLastRowIsParkedRelayedAndMergedLater() {
    Replica one = open(TABLE);
    Replica two = open(TABLE);
    Replica three = open(TABLE);
    two.connection()
        .exec(
            "CREATE TEMP TRIGGER rejects BEFORE INSERT ON t__vg_clock WHEN (SELECT max(b) FROM t) >"
                + " "
                + ROWS * 9 / 10
                + " BEGIN SELECT RAISE(ABORT, 'injected'); END");
    write(one, FILL);

    applySingly(two, Peers.writtenBy(one));
    assertThat(Rows.text(two, "SELECT count(*) FROM t")).isEqualTo("0");
    assertThat(two.core().merger().retryParked().parked()).hasSize(1);
    applySingly(three, all(two, one));
    assertThat(three.digest()).isEqualTo(one.digest());

    two.connection().exec("DROP TRIGGER rejects");
    assertThat(two.core().merger().retryParked().touched().rows()).isEqualTo(ROWS);
    assertThat(two.digest()).isEqualTo(one.digest());
  }

  @Test
  void partialVersionServesTheRequestedChunks() {
    Replica one = open(TABLE);
    Replica two = open(TABLE);
    write(one, FILL);
    List<Changeset> chunks = Peers.writtenBy(one);
    applySingly(two, chunks.subList(0, chunks.size() - 1));
    long second = ((Changeset.Full) chunks.get(1)).seqs().first().value();

    var changesets = new ArrayList<Changeset>();
    two.read(
        new Need.Part(one.actor(), new DbVersion(1), RangeSet.of(second, ROWS)), changesets::add);

    assertThat(changesets).isEqualTo(chunks.subList(1, chunks.size() - 1));
  }

  /// The keys are too long to be kept in memory.
  @Test
  void everyRowOfLargeVersionIsCheckedForConflicts() {
    String[] schema = {
      "CREATE TABLE p(id TEXT PRIMARY KEY NOT NULL, n)",
      "CREATE TABLE c(id INTEGER PRIMARY KEY NOT NULL, p TEXT REFERENCES p)"
    };
    Replica one = open(schema);
    Replica two = open(schema);
    write(one, NUMBERS + "INSERT INTO p SELECT format('%02000d', i), i FROM n");
    applySingly(two, Peers.writtenBy(one));
    write(two, "INSERT INTO c SELECT n, id FROM p WHERE n IN (1, " + ROWS + ")");
    write(one, "DELETE FROM p");

    applySingly(two, Peers.writtenBy(one));

    assertThat(Rows.text(two, "SELECT count(*) FROM verdigris_conflicts")).isEqualTo("2");
  }

  private Replica open(String... schema) {
    Replica replica = Replica.open(ReplicaConfig.memory(new ActorId(0, opened.size() + 1L)), clock);
    replica.applySchema(List.of(schema));
    opened.add(replica);
    return replica;
  }

  private static void write(Replica replica, String... statements) {
    replica.transact(
        session -> {
          List.of(statements).forEach(session::execute);
          return true;
        });
  }

  /// Applies the chunks one at a time, so that they pass through the buffer table.
  private static void applySingly(Replica replica, List<Changeset> chunks) {
    chunks.forEach(chunk -> replica.apply(List.of(chunk)));
  }

  private static List<Changeset> all(Replica source, Replica writer) {
    var changesets = new ArrayList<Changeset>();
    source.read(new Need.Whole(writer.actor(), VersionRange.of(1, 1)), changesets::add);
    return changesets;
  }

  private static Changeset.Full joined(List<Changeset> chunks) {
    return Chunks.join(chunks.stream().map(Changeset.Full.class::cast).toList());
  }

  private static Changeset.Full part(Changeset.Full complete, long first, long last) {
    List<Change> changes =
        complete.changes().stream()
            .filter(change -> change.seq().value() >= first && change.seq().value() <= last)
            .toList();
    return new Changeset.Full(
        complete.actor(),
        complete.version(),
        changes,
        SeqRange.of(first, last),
        complete.lastSeq(),
        complete.timestamp());
  }
}
