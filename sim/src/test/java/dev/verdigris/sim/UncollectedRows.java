package dev.verdigris.sim;

import dev.verdigris.crr.tables.Identities;
import dev.verdigris.fork.ForkDetector;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sim.check.LazyAssert;
import dev.verdigris.store.Commit;
import dev.verdigris.verify.RowState;
import dev.verdigris.verify.TableRef;
import dev.verdigris.verify.VerifyRequest;
import dev.verdigris.verify.VerifyResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/// The oracle of an [AbsenceRun]: every committed change, merged by the rule in the manual, with all
/// tombstones kept. It shares no merge code with the nodes.
///
/// A row that exists here must exist on the nodes, with the same values and counters. A row that is deleted
/// here may exist on them in two cases: a node has listed it as revived, or it shows an insert that the
/// deleting node had not received.
final class UncollectedRows implements SimObserver {
  private record Key(TableRef table, PackedKey key) {}

  private record Value(long columnVersion, SqlValue value) {
    static final Comparator<Value> ORDER =
        Comparator.comparingLong(Value::columnVersion)
            .thenComparing(Value::value, SqlValue.MERGE_ORDER);
  }

  /// A transaction. The epoch distinguishes the branches of a fork.
  private record Write(
      ActorId actor, long epoch, long version, long causalLength, boolean isInsert) {}

  private static final class Row {
    long causalLength;
    final TreeMap<String, Value> cells = new TreeMap<>();
    final List<Write> writes = new ArrayList<>();

    /// The writes that a node had received when it deleted or replaced the row.
    final Set<Write> superseded = new HashSet<>();
  }

  /// Numbers of rows that are deleted here and exist on the nodes.
  ///
  /// @param updated listed rows that were written concurrently with their deletion
  /// @param untouched other listed rows
  /// @param inserted unlisted rows that were inserted concurrently with their deletion
  record Revivals(int updated, int untouched, int inserted) {}

  private final Map<Key, Row> rows = new LinkedHashMap<>();
  private final Set<String> listed = new HashSet<>();

  @Override
  public void produced(SimHost host, Commit commit, List<Changeset.Full> chunks) {
    for (Changeset.Full chunk : chunks) {
      for (Change change : chunk.changes()) {
        Row row =
            rows.computeIfAbsent(
                new Key(new TableRef(change.table(), change.key().valueCount()), change.key()),
                _ -> new Row());
        long length = change.causalLength();
        if (change.isRow()) {
          row.writes.stream()
              .filter(write -> write.causalLength() < length && has(host, write))
              .forEach(row.superseded::add);
        }
        row.writes.add(
            new Write(
                chunk.actor(),
                commit.epochId(),
                chunk.version().value(),
                length,
                change.isRow() || change.columnVersion() == 1));
        if (length > row.causalLength) {
          row.causalLength = length;
          row.cells.clear();
        }
        if (length == row.causalLength && !change.isRow()) {
          row.cells.merge(
              change.column(),
              new Value(change.columnVersion(), change.value()),
              BinaryOperator.maxBy(Value.ORDER));
        }
      }
    }
  }

  private static boolean has(SimHost host, Write write) {
    ForkDetector forks = Objects.requireNonNull(host.process()).node().forks();
    return host.versionVector()
            .getOrDefault(write.actor(), ActorVersions.EMPTY)
            .contains(new DbVersion(write.version()))
        && !forks.contested(write.actor()).contains(write.version())
        && forks.epochs(write.actor()).stream()
            .anyMatch(epoch -> epoch.id() == write.epoch() && epoch.last() >= write.version());
  }

  /// Notes the rows that a running host lists. Entries expire, and are lost with their disk.
  void readList(SimHost host) {
    host.store
        .query(
            "SELECT table_name || ' ' || lower(hex(pk)) FROM verdigris_discarded_writes WHERE cause"
                + " = 'revived'")
        .forEach(row -> listed.add(row.getFirst()));
  }

  /// Checks the rows of a host in a converged cluster.
  Revivals judge(SimHost host) {
    int updated = 0;
    int untouched = 0;
    int inserted = 0;
    for (Map.Entry<Key, Row> entry : rows.entrySet()) {
      Key key = entry.getKey();
      Row expected = entry.getValue();
      var response =
          (VerifyResponse.Rows)
              FaultyStore.of(host)
                  .verify(new VerifyRequest.Fetch(key.table(), List.of(key.key()), false));
      RowState actual = response.rows().getFirst();
      if (expected.causalLength % 2 != 0) {
        checkLiveRow(host, key, expected, actual, response.droppedColumns());
      } else if (actual.isAlive()) {
        List<Write> concurrent =
            expected.writes.stream()
                .filter(
                    write ->
                        write.causalLength() == actual.causalLength()
                            && !expected.superseded.contains(write))
                .toList();
        if (!listed.contains(Identities.initialName(key.table().name()) + " " + key.key())) {
          LazyAssert.check(
              concurrent.stream().anyMatch(Write::isInsert),
              () ->
                  host + " shows the deleted row " + key + ", which no node has listed: " + actual);
          inserted++;
        } else if (concurrent.isEmpty()) {
          untouched++;
        } else {
          updated++;
        }
      }
    }
    return new Revivals(updated, untouched, inserted);
  }

  private static void checkLiveRow(
      SimHost host, Key key, Row expected, RowState actual, List<String> droppedColumns) {
    var wanted = new TreeMap<>(expected.cells);
    var shown = new TreeMap<String, Value>();
    actual
        .cells()
        .forEach(
            (column, cell) -> shown.put(column, new Value(cell.columnVersion(), cell.value())));
    droppedColumns.forEach(wanted::remove);
    droppedColumns.forEach(shown::remove);
    LazyAssert.check(
        actual.causalLength() == expected.causalLength && shown.equals(wanted),
        () ->
            "%s has lost a write to %s: expected causal length %d with %s, but found %s"
                .formatted(host, key, expected.causalLength, wanted, actual));
  }
}
