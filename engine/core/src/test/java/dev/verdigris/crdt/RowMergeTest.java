package dev.verdigris.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.SqlValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RowMergeTest {
  private static final int COLUMNS = 2;

  /// The writing actor and its version. A lower number denotes a greater actor ID.
  private record Stamp(long actor, long version) {}

  private record Change(int column, SqlValue value, long columnVersion, long length) {}

  /// The changes that one transaction made to the row.
  private record Transaction(Stamp stamp, List<Change> changes) {}

  private record Cell(long columnVersion, Stamp stamp) {}

  /// A row and its clocks, maintained as the store does: by applying each merge result.
  private static final class Row implements RowMerge.TieBreak {
    final RowMerge merge = new RowMerge(this);
    long length;
    @Nullable Stamp sentinel;
    @Nullable Cell[] cells = new Cell[COLUMNS];
    SqlValue[] values = {};
    boolean present;
    int valueReads;

    @Override
    public SqlValue valueOf(int column) {
      assertThat(present).as("values are read only from rows that exist").isTrue();
      valueReads++;
      return values[column];
    }

    @Override
    public int compareActors(long one, long other) {
      return Long.compare(other, one);
    }

    /// @return whether anything changed
    boolean merge(Transaction written) {
      begin();
      for (Change change : written.changes()) {
        merge.merge(
            written.stamp().actor(),
            written.stamp().version(),
            change.column(),
            change.value(),
            change.columnVersion(),
            change.length());
      }
      if (!merge.isChanged()) {
        assertThat(merge.write()).isEqualTo(RowMerge.Write.KEEP);
        return false;
      }
      write();
      length = merge.causalLength();
      sentinel =
          merge.hasSentinel() ? new Stamp(merge.sentinelActor(), merge.sentinelVersion()) : null;
      for (int column = 0; column < COLUMNS; column++) {
        cells[column] =
            merge.columnVersion(column) == 0
                ? null
                : new Cell(
                    merge.columnVersion(column),
                    new Stamp(merge.actor(column), merge.version(column)));
      }
      assertThat(present)
          .as("the row exists if its causal length is odd")
          .isEqualTo(merge.isAlive());
      return true;
    }

    private void begin() {
      if (length == 0) {
        merge.begin(COLUMNS);
        return;
      }
      merge.beginExisting(COLUMNS, length);
      if (sentinel != null) {
        merge.loadSentinel(sentinel.actor(), sentinel.version());
      }
      for (int column = 0; column < COLUMNS; column++) {
        Cell cell = cells[column];
        if (cell != null) {
          merge.loadCell(
              column, cell.columnVersion(), cell.stamp().actor(), cell.stamp().version());
        }
      }
    }

    private void write() {
      switch (merge.write()) {
        case KEEP -> {}
        case DELETE -> {
          assertThat(present).isTrue();
          present = false;
        }
        case INSERT -> {
          assertThat(present).isFalse();
          insert();
        }
        case UPDATE -> {
          assertThat(present).isTrue();
          set();
        }
        case REPLACE -> {
          assertThat(present).isTrue();
          insert();
        }
      }
    }

    private void insert() {
      present = true;
      values = new SqlValue[COLUMNS];
      Arrays.fill(values, SqlValue.of("default"));
      set();
    }

    private void set() {
      for (int column = 0; column < COLUMNS; column++) {
        SqlValue written = merge.written(column);
        if (written != null) {
          values[column] = written;
        }
      }
    }

    @Override
    public String toString() {
      return length
          + " "
          + sentinel
          + " "
          + Arrays.toString(cells)
          + " "
          + (present ? Arrays.toString(values) : "absent");
    }
  }

  private static String merged(List<Transaction> order) {
    var row = new Row();
    order.forEach(row::merge);
    return row.toString();
  }

  @Test
  void allOrdersOfUpToFourTransactionsConverge() {
    var random = new Random(1);
    for (int round = 0; round < 3_000; round++) {
      List<Transaction> written = transactions(random, 2 + random.nextInt(3));
      String expected = merged(written);
      for (List<Transaction> order : permutations(written)) {
        assertThat(merged(order)).as("round %d, %s", round, order).isEqualTo(expected);
      }
    }
  }

  @Test
  void mergeIsIdempotentAndCommutative() {
    for (long seed = 0; seed < 500; seed++) {
      var random = new Random(seed);
      List<Transaction> written = transactions(random, random.nextInt(20));
      String expected = merged(written);
      for (int i = 0; i < 5; i++) {
        var delivered = new ArrayList<>(written);
        written.forEach(one -> {
          if (random.nextBoolean()) {
            delivered.add(one);
          }
        });
        Collections.shuffle(delivered, random);
        assertThat(merged(delivered)).as("seed %d", seed).isEqualTo(expected);
      }
    }
  }

  @Test
  void mergeIsAssociative() {
    for (long seed = 0; seed < 500; seed++) {
      var random = new Random(seed);
      List<Transaction> written = transactions(random, random.nextInt(12));
      var left = new Row();
      int middle = random.nextInt(written.size() + 1);
      written.subList(0, middle).forEach(left::merge);
      var right = new Row();
      written.subList(middle, written.size()).forEach(right::merge);
      survivingWrites(left).forEach(right::merge);
      assertThat(right.toString()).as("seed %d", seed).isEqualTo(merged(written));
    }
  }

  /// Returns the writes that a replica would send for a row: only those that were not overwritten.
  private static List<Transaction> survivingWrites(Row row) {
    var survivingWrites = new ArrayList<Transaction>();
    if (row.sentinel != null) {
      survivingWrites.add(new Transaction(row.sentinel, List.of(sentinel(row.length))));
    }
    for (int column = 0; column < COLUMNS; column++) {
      Cell cell = row.cells[column];
      if (cell != null) {
        survivingWrites.add(
            new Transaction(
                cell.stamp(),
                List.of(new Change(column, row.values[column], cell.columnVersion(), row.length))));
      }
    }
    return survivingWrites;
  }

  @Test
  void losingChangeWritesNothing() {
    var row = new Row();
    row.merge(transaction(1, 1, cell(0, "b", 2, 1), cell(1, "b", 1, 1)));
    assertThat(row.merge(transaction(2, 1, cell(0, "z", 1, 1))))
        .as("lower column version")
        .isFalse();
    assertThat(row.merge(transaction(2, 1, cell(1, "a", 1, 1)))).as("smaller value").isFalse();
    assertThat(row.merge(transaction(2, 1, cell(1, "a", 0, 1)))).as("column version 0").isFalse();
  }

  @Test
  void storedValueIsReadOnlyToBreakTie() {
    var row = new Row();
    row.merge(transaction(1, 1, cell(0, "b", 2, 1)));
    row.merge(transaction(1, 1, cell(0, "b", 2, 1)));
    row.merge(transaction(2, 1, cell(0, "a", 1, 1)));
    row.merge(transaction(2, 2, cell(0, "a", 3, 1)));
    assertThat(row.valueReads).as("reads for a repeated, an older and a newer write").isZero();
    row.merge(transaction(3, 1, cell(0, "c", 3, 1)));
    assertThat(row.valueReads).isEqualTo(1);
    assertThat(row.values[0]).isEqualTo(SqlValue.of("c"));
  }

  @Test
  void equalValueFromGreaterActorUpdatesOnlyTheClock() {
    var row = new Row();
    row.merge(transaction(2, 1, cell(0, "same", 1, 1)));
    assertThat(row.merge(transaction(1, 7, cell(0, "same", 1, 1)))).isTrue();
    assertThat(row.merge.write()).isEqualTo(RowMerge.Write.KEEP);
    assertThat(row.cells[0]).isEqualTo(new Cell(1, new Stamp(1, 7)));
  }

  @Test
  void higherCausalLengthDiscardsOlderColumns() {
    var row = new Row();
    row.merge(transaction(1, 1, cell(0, "old", 9, 1), cell(1, "old", 9, 1)));
    row.merge(transaction(2, 1, cell(0, "new", 1, 3)));
    assertThat(row.values).containsExactly(SqlValue.of("new"), SqlValue.of("default"));
    row.merge(transaction(1, 2, cell(1, "late", 10, 1)));
    assertThat(row.values).containsExactly(SqlValue.of("new"), SqlValue.of("default"));
  }

  private static Transaction transaction(long actor, long version, Change... changes) {
    return new Transaction(new Stamp(actor, version), List.of(changes));
  }

  private static Change sentinel(long length) {
    return new Change(RowMerge.ROW, SqlValue.NULL, length, length);
  }

  private static Change cell(int column, String value, long columnVersion, long length) {
    return new Change(column, SqlValue.of(value), columnVersion, length);
  }

  /// Generates transactions from a few actors, with many ties between them.
  private static List<Transaction> transactions(Random random, int count) {
    var written = new ArrayList<Transaction>();
    for (int i = 0; i < count; i++) {
      var stamp = new Stamp(1 + random.nextInt(3), i + 1);
      long length = 1L + random.nextInt(4);
      var changes = new ArrayList<Change>();
      if (length % 2 == 0 || random.nextInt(3) == 0) {
        changes.add(sentinel(length));
      }
      for (int column = 0; length % 2 == 1 && column < COLUMNS; column++) {
        if (random.nextBoolean() || changes.isEmpty()) {
          changes.add(new Change(column, value(random), 1 + random.nextInt(2), length));
        }
      }
      written.add(new Transaction(stamp, changes));
    }
    return written;
  }

  private static SqlValue value(Random random) {
    return switch (random.nextInt(4)) {
      case 0 -> SqlValue.NULL;
      case 1 -> SqlValue.of(random.nextInt(2));
      case 2 -> SqlValue.of(random.nextInt(2) + 0.5);
      default -> SqlValue.of(random.nextBoolean() ? "x" : "y");
    };
  }

  private static List<List<Transaction>> permutations(List<Transaction> items) {
    if (items.isEmpty()) {
      return List.of(List.of());
    }
    var all = new ArrayList<List<Transaction>>();
    for (int i = 0; i < items.size(); i++) {
      var rest = new ArrayList<>(items);
      Transaction first = rest.remove(i);
      for (List<Transaction> tail : permutations(rest)) {
        var order = new ArrayList<Transaction>();
        order.add(first);
        order.addAll(tail);
        all.add(order);
      }
    }
    return all;
  }
}
