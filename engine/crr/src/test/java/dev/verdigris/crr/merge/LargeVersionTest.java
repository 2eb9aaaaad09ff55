package dev.verdigris.crr.merge;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.crr.testing.TestDatabase;
import dev.verdigris.crr.testing.TestDatabases;
import dev.verdigris.crr.versions.Chunks;
import dev.verdigris.model.CausalContext;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SeqRange;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Need;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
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

  @AutoClose private final TestDatabases databases = new TestDatabases();

  @AfterEach
  void assertConsistent() {
    databases.all().forEach(database -> assertThat(database.findings()).isEmpty());
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void chunksMayOverlapAndArriveInAnyOrder(long seed) {
    TestDatabase one = open(TABLE);
    TestDatabase two = open(TABLE);
    one.write(FILL);
    var random = new Random(seed);
    List<Changeset> chunks = one.written();
    Changeset.Full complete = joined(chunks);
    for (int i = 0; i < 30; i++) {
      int first = random.nextInt(ROWS);
      chunks.add(part(complete, first, Math.min(ROWS - 1, first + random.nextInt(500))));
    }
    Collections.shuffle(chunks, random);

    applySingly(two, chunks);

    assertThat(two.digest()).isEqualTo(one.digest());
    assertThat(joined(two.writtenBy(one.actor()))).isEqualTo(complete);
  }

  /// The other chunk is from a node that has imported less of the version.
  @ParameterizedTest
  @ValueSource(ints = {20, ROWS - 1})
  void chunkWithLowerLastSeqLeavesNoRowsThatTheNodeWouldNotServe(int bufferedUpTo) {
    TestDatabase one = open(TABLE);
    TestDatabase two = open(TABLE);
    TestDatabase three = open(TABLE);
    one.write(FILL);
    Changeset.Full complete = joined(one.written());
    Changeset.Full first = part(complete, 0, 0);
    applySingly(two, List.copyOf(Chunks.split(part(complete, 1, bufferedUpTo))));

    two.apply(
        List.of(
            new Changeset.Full(
                first.actor(),
                first.version(),
                first.changes(),
                first.seqs(),
                new Seq(9),
                first.timestamp())));
    applySingly(three, two.writtenBy(one.actor()));

    assertThat(two.rows("SELECT count(*) FROM t")).isEqualTo("10");
    assertThat(three.digest()).isEqualTo(two.digest());
  }

  /// A copy of the writer's disk has given the same number to a transaction of two rows.
  @Test
  void chunksOfTwoTransactionsWithOneNumberAreNotJoined() {
    TestDatabase one = open(TABLE);
    TestDatabase two = open(TABLE);
    one.write(FILL);
    Changeset.Full large = joined(one.written());
    two.apply(List.of(part(large, 0, 20)));

    two.apply(List.of(rowOfOtherTransaction(large, 1)));
    assertThat(two.rows("SELECT count(*) FROM t")).isEqualTo("0");

    two.apply(List.of(rowOfOtherTransaction(large, 0)));
    assertThat(two.rows("SELECT group_concat(id) FROM t")).isEqualTo("101,102");
  }

  /// Returns a chunk of a later transaction, which has the number of `large` and two of its other rows.
  private static Changeset.Full rowOfOtherTransaction(Changeset.Full large, int seq) {
    List<Change> changes =
        part(large, 100 + seq, 100 + seq).changes().stream()
            .map(change ->
                new Change(
                    change.table(),
                    change.key(),
                    change.column(),
                    change.value(),
                    change.columnVersion(),
                    change.causalLength(),
                    new Seq(seq)))
            .toList();
    return new Changeset.Full(
        large.actor(),
        large.version(),
        changes,
        SeqRange.of(seq, seq),
        new Seq(1),
        new Timestamp(large.timestamp().ntp64() + 1),
        CausalContext.EMPTY);
  }

  /// In versions imported from Corrosion, each cell has its own sequence number.
  @Test
  void rowSplitAcrossChunksIsWrittenAtomically() {
    String checked =
        "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a, b, "
            + "CHECK ((a IS NULL) = (b IS NULL)))";
    TestDatabase one = open(checked);
    TestDatabase two = open(checked);
    one.write(FILL);
    Changeset.Full complete = joined(one.written());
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
    TestDatabase one = open(TABLE, later);
    TestDatabase two = open(TABLE);
    one.write(FILL, "INSERT INTO u VALUES (1, 2)");

    applySingly(two, one.written());
    two.create(later);

    assertThat(two.digest()).isEqualTo(one.digest());
  }

  @Test
  void versionWithRejectedLastRowIsParkedRelayedAndMergedLater() {
    TestDatabase one = open(TABLE);
    TestDatabase two = open(TABLE);
    TestDatabase three = open(TABLE);
    two.connection()
        .exec(
            "CREATE TEMP TRIGGER rejects BEFORE INSERT ON t__vg_clock WHEN (SELECT max(b) FROM t) >"
                + " "
                + ROWS * 9 / 10
                + " BEGIN SELECT RAISE(ABORT, 'injected'); END");
    one.write(FILL);

    applySingly(two, one.written());
    assertThat(two.rows("SELECT count(*) FROM t")).isEqualTo("0");
    assertThat(two.retryParked().parked()).hasSize(1);
    applySingly(three, two.writtenBy(one.actor()));
    assertThat(three.digest()).isEqualTo(one.digest());

    two.connection().exec("DROP TRIGGER rejects");
    assertThat(two.retryParked().touched().count()).isEqualTo(ROWS);
    assertThat(two.digest()).isEqualTo(one.digest());
  }

  @Test
  void versionThatIsParkedInOnePieceIsRelayedInChunksAndMergedLater() {
    TestDatabase one = open(TABLE);
    TestDatabase two = open(TABLE);
    two.connection()
        .exec(
            "CREATE TEMP TRIGGER rejects BEFORE INSERT ON t__vg_clock"
                + " BEGIN SELECT RAISE(ABORT, 'injected'); END");
    one.write(FILL);
    Changeset.Full complete = joined(one.written());

    assertThat(two.apply(List.of(complete)).parked()).hasSize(1);

    List<Changeset> relayed = two.writtenBy(one.actor());
    assertThat(relayed).hasSizeGreaterThan(1);
    assertThat(Chunks.joinCompleteVersions(relayed)).containsExactly(complete);
    two.connection().exec("DROP TRIGGER rejects");
    two.retryParked();
    assertThat(two.digest()).isEqualTo(one.digest());
  }

  @Test
  void severalRangesOfAVersionAreServedOnceAcrossPages() {
    TestDatabase one = open(TABLE);
    one.write(FILL);
    RangeSet requested = RangeSet.of(0, 9).plus(20, ROWS - 20).plus(ROWS - 10, ROWS - 1);
    var expected = new ArrayList<>(joined(one.written()).changes());
    expected.removeIf(change -> !requested.contains(change.seq().value()));

    List<Changeset> served = one.read(new Need.Part(one.actor(), new DbVersion(1), requested));

    assertThat(joined(served).changes()).isEqualTo(expected);
  }

  @Test
  void partialVersionServesTheRequestedChunks() {
    TestDatabase one = open(TABLE);
    TestDatabase two = open(TABLE);
    one.write(FILL);
    List<Changeset> chunks = one.written();
    applySingly(two, chunks.subList(0, chunks.size() - 1));
    long second = ((Changeset.Full) chunks.get(1)).seqs().first().value();

    List<Changeset> changesets =
        two.read(new Need.Part(one.actor(), new DbVersion(1), RangeSet.of(second, ROWS)));

    assertThat(changesets).isEqualTo(chunks.subList(1, chunks.size() - 1));
  }

  /// The keys are too long to be kept in memory.
  @Test
  void everyRowOfLargeVersionIsCheckedForConflicts() {
    String[] schema = {
      "CREATE TABLE p(id TEXT PRIMARY KEY NOT NULL, n)",
      "CREATE TABLE c(id INTEGER PRIMARY KEY NOT NULL, p TEXT REFERENCES p)"
    };
    TestDatabase one = open(schema);
    TestDatabase two = open(schema);
    one.write(NUMBERS + "INSERT INTO p SELECT format('%02000d', i), i FROM n");
    applySingly(two, one.written());
    two.write("INSERT INTO c SELECT n, id FROM p WHERE n IN (1, " + ROWS + ")");
    one.write("DELETE FROM p");

    applySingly(two, one.written());

    assertThat(two.rows("SELECT count(*) FROM verdigris_conflicts")).isEqualTo("2");
  }

  private TestDatabase open(String... tables) {
    return databases.open(databases.all().size() + 1L).create(tables);
  }

  /// Applies the chunks one at a time, so that they pass through the buffer table.
  private static void applySingly(TestDatabase replica, List<Changeset> chunks) {
    chunks.forEach(chunk -> replica.apply(List.of(chunk)));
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
