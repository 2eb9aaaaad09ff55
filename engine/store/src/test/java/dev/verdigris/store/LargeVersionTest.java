package dev.verdigris.store;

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
import dev.verdigris.time.HybridClock;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Transactions that are too large to be in memory at once.
class LargeVersionTest {
  private static final String TABLE = "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a, b)";

  /// With [#FILL], several slices and several pieces of a reader.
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
  void aSmallHeapMergesAndPassesOnMoreThanItHoldsAndRefusesToWriteTooMuch(@TempDir Path folder)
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
                folder.toString())
            .redirectErrorStream(true)
            .start();
    try {
      String said = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

      assertThat(said)
          .contains(
              "merged " + SmallHeap.ROWS,
              "passed on " + SmallHeap.ROWS,
              "more rows than this node's heap allows",
              "left " + SmallHeap.ROWS);
      assertThat(child.waitFor()).as(said).isZero();
    } finally {
      child.destroyForcibly();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void piecesMayOverlapAndComeInAnyOrder(int seed) {
    Replica one = open(TABLE);
    Replica two = open(TABLE);
    write(one, FILL);
    var random = new Random(seed);
    List<Changeset> pieces = Peers.writtenBy(one);
    Changeset.Full whole = joined(pieces);
    for (int i = 0; i < 30; i++) {
      int first = random.nextInt(ROWS);
      pieces.add(part(whole, first, Math.min(ROWS - 1, first + random.nextInt(500))));
    }
    Collections.shuffle(pieces, random);

    applySingly(two, pieces);

    assertThat(two.digest()).isEqualTo(one.digest());
    assertThat(joined(all(two, one))).isEqualTo(whole);
  }

  /// As in versions that were taken over from Corrosion, where each cell has a position.
  @Test
  void aRowWhoseCellsComeInTwoPiecesIsWrittenAtOnce() {
    String checked =
        "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a, b, "
            + "CHECK ((a IS NULL) = (b IS NULL)))";
    Replica one = open(checked);
    Replica two = open(checked);
    write(one, FILL);
    Changeset.Full whole = joined(Peers.writtenBy(one));
    var cells = new ArrayList<Change>();
    for (Change cell : whole.changes()) {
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
            whole.actor(), whole.version(), cells, SeqRange.upTo(last), last, whole.timestamp());
    var pieces = new ArrayList<Changeset>(List.of(part(spread, 0, 0)));
    for (long first = 1; first <= last.value(); first += 100) {
      pieces.add(part(spread, first, Math.min(last.value(), first + 99)));
    }

    applySingly(two, pieces);

    assertThat(two.digest().rows()).isEqualTo(one.digest().rows());
  }

  @Test
  void aTableThatOnlyItsEndNamesIsLearnt() {
    String later = "CREATE TABLE u(id INTEGER PRIMARY KEY NOT NULL, n)";
    Replica one = open(TABLE, later);
    Replica two = open(TABLE);
    write(one, FILL, "INSERT INTO u VALUES (1, 2)");

    applySingly(two, Peers.writtenBy(one));
    two.applySchema(List.of(TABLE, later));

    assertThat(two.digest()).isEqualTo(one.digest());
  }

  @Test
  void oneWhoseLastRowIsRefusedLeavesNoRowAndIsPassedOnAndMergedLater() {
    Replica one = open(TABLE);
    Replica two = open(TABLE);
    Replica three = open(TABLE);
    write(
        two,
        "CREATE TRIGGER refuses BEFORE INSERT ON t WHEN NEW.b = "
            + ROWS
            + " BEGIN SELECT RAISE(ABORT, 'not this'); END");
    write(one, FILL);

    applySingly(two, Peers.writtenBy(one));
    assertThat(Rows.text(two, "SELECT count(*) FROM t")).isEqualTo("0");
    assertThat(two.core().merger().retryParked().parked()).hasSize(1);
    applySingly(three, all(two, one));
    assertThat(three.digest()).isEqualTo(one.digest());

    write(two, "DROP TRIGGER refuses");
    assertThat(two.core().merger().retryParked().touched().rows()).isEqualTo(ROWS);
    assertThat(two.digest()).isEqualTo(one.digest());
  }

  @Test
  void ofOneThatIsHereInPartThePiecesThatAreAskedForArePassedOn() {
    Replica one = open(TABLE);
    Replica two = open(TABLE);
    write(one, FILL);
    List<Changeset> pieces = Peers.writtenBy(one);
    applySingly(two, pieces.subList(0, pieces.size() - 1));
    long second = ((Changeset.Full) pieces.get(1)).seqs().first().value();

    var told = new ArrayList<Changeset>();
    two.read(new Need.Part(one.actor(), new DbVersion(1), RangeSet.of(second, ROWS)), told::add);

    assertThat(told).isEqualTo(pieces.subList(1, pieces.size() - 1));
  }

  /// The keys are so long that they are not kept in memory.
  @Test
  void eachOfItsRowsIsLookedAtForConflicts() {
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

  /// So that they go through the buffer.
  private static void applySingly(Replica replica, List<Changeset> pieces) {
    pieces.forEach(piece -> replica.apply(List.of(piece)));
  }

  private static List<Changeset> all(Replica holder, Replica writer) {
    var told = new ArrayList<Changeset>();
    holder.read(new Need.Whole(writer.actor(), VersionRange.of(1, 1)), told::add);
    return told;
  }

  private static Changeset.Full joined(List<Changeset> pieces) {
    return Chunks.join(pieces.stream().map(Changeset.Full.class::cast).toList());
  }

  private static Changeset.Full part(Changeset.Full whole, long first, long last) {
    List<Change> changes =
        whole.changes().stream()
            .filter(change -> change.seq().value() >= first && change.seq().value() <= last)
            .toList();
    return new Changeset.Full(
        whole.actor(),
        whole.version(),
        changes,
        SeqRange.of(first, last),
        whole.lastSeq(),
        whole.timestamp());
  }
}
