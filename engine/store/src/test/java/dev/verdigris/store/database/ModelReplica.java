package dev.verdigris.store.database;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A reference implementation of the merge rule, to test the engine against. It keeps every change
/// and picks the greatest one for each cell.
final class ModelReplica {
  private record Key(String table, PackedKey key) implements Comparable<Key> {
    @Override
    public int compareTo(Key other) {
      int byTable = table.compareTo(other.table);
      return byTable != 0 ? byTable : key.compareTo(other.key);
    }
  }

  private record AuthoredChange(Change change, ActorId actor, DbVersion version) {}

  private static final Comparator<AuthoredChange> MERGE_ORDER =
      Comparator.comparingLong((AuthoredChange authored) -> authored.change().columnVersion())
          .thenComparing(authored -> authored.change().value(), SqlValue.MERGE_ORDER)
          .thenComparing(AuthoredChange::actor)
          .thenComparing(AuthoredChange::version);

  private final Map<Key, List<AuthoredChange>> rows = new TreeMap<>();

  void add(Changeset.Full full) {
    for (Change change : full.changes()) {
      rows.computeIfAbsent(new Key(change.table(), change.key()), _ -> new ArrayList<>())
          .add(new AuthoredChange(change, full.actor(), full.version()));
    }
  }

  /// Returns the live rows of a table: for each key, the values written at its highest causal
  /// length.
  Map<PackedKey, Map<String, SqlValue>> table(String table) {
    var live = new TreeMap<PackedKey, Map<String, SqlValue>>();
    rows.forEach((key, authored) -> {
      long length =
          authored.stream()
              .mapToLong(candidate -> candidate.change().causalLength())
              .max()
              .orElseThrow();
      if (key.table().equals(table) && length % 2 == 1) {
        var columns = new TreeMap<String, AuthoredChange>();
        for (AuthoredChange candidate : authored) {
          if (candidate.change().causalLength() == length && !candidate.change().isRow()) {
            columns.merge(
                candidate.change().column(),
                candidate,
                (a, b) -> MERGE_ORDER.compare(a, b) >= 0 ? a : b);
          }
        }
        var values = new TreeMap<String, SqlValue>();
        columns.forEach((name, candidate) -> values.put(name, candidate.change().value()));
        live.put(key.key(), values);
      }
    });
    return live;
  }
}
