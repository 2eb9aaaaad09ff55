package dev.verdigris.crr.reap;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.ReplicationObjects;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.versions.LogPruner;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A position in the last phase of a scan, which removes the absent tables that have no clock left.
/// Peers cannot tell such a table from an unknown one, and a late write registers it again.
///
/// The version log refers to tables by ID, so it is first pruned of their entries.
///
/// @param ids the tables for which the log has no entry up to `at`
record EmptyTables(Set<Integer> ids, LogPruner.Position at) {
  /// Returns null if there is no such table.
  static Reaper.@Nullable Position start(EngineSql sql, Tables tables, Reaper.Rules rules) {
    Set<Integer> ids =
        tables.all().stream()
            .filter(table -> Reaper.ruleOf(table, rules) != null && isEmpty(sql, table))
            .map(ReplicatedTable::id)
            .collect(Collectors.toSet());
    return position(ids, LogPruner.Position.START);
  }

  private static Reaper.@Nullable Position position(
      Set<Integer> ids, LogPruner.@Nullable Position at) {
    return ids.isEmpty() || at == null
        ? null
        : new Reaper.Position(0, null, new EmptyTables(ids, at));
  }

  private static boolean isEmpty(EngineSql sql, ReplicatedTable table) {
    return !table.isPresent()
        && !sql.connection().query("SELECT 1 FROM " + Names.quoted(table.clock())).exist();
  }

  /// Scans a part of the log, in its own transaction.
  Reaper.ScanResult scan(LogPruner pruner, int entriesMax) {
    var unlisted = new HashSet<>(ids);
    LogPruner.ScanResult chunks = pruner.scan(at, entriesMax, unlisted);
    List<Reaper.Garbage> found = new ArrayList<>();
    if (!chunks.isEmpty()) {
      found.add((sql, _) -> new LogPruner(sql).remove(chunks));
    }
    if (chunks.next() == null) {
      for (int id : unlisted) {
        found.add((sql, tables) -> {
          if (isEmpty(sql, tables.byId(id))) {
            new ReplicationObjects(sql, tables).removeAbsent(tables.byId(id));
          }
        });
      }
    }
    return new Reaper.ScanResult(
        List.of(), found, 0, 0, Reaper.Marks.NONE, position(unlisted, chunks.next()));
  }
}
