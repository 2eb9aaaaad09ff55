package dev.verdigris.store.replica;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.conflicts.Conflict;
import dev.verdigris.crr.conflicts.PendingAction;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.store.ActionCount;
import dev.verdigris.store.Commit;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs the actions of all listed conflicts without evidence, as an operator can request. It works in
/// pages, between which other transactions may run. Confined to the writer.
public final class PendingActionScan {
  private static final int PAGE_SIZE = 1_000;

  private final Engine engine;
  private final ConstraintActions actions;
  private final @Nullable String table;
  private final ArrayDeque<Conflict.Kind> kinds =
      new ArrayDeque<>(List.of(Conflict.Kind.REFERENCE, Conflict.Kind.UNIQUE));
  private final Map<List<String>, ActionCount> counts = new LinkedHashMap<>();
  private @Nullable Conflict last;
  private List<PendingAction> page = List.of();

  /// @param table the only table whose conflicts count, or null for all
  /// @throws IllegalArgumentException if there is no such replicated table
  PendingActionScan(Engine engine, ConstraintActions actions, @Nullable String table) {
    this.engine = engine;
    this.actions = actions;
    engine.reloadIfInvalidated();
    this.table = table == null ? null : declaredName(engine.tables(), table);
  }

  private static String declaredName(Tables tables, String table) {
    return tables.present().stream()
        .map(ReplicatedTable::name)
        .filter(name -> Names.lowerAscii(name).equals(Names.lowerAscii(table)))
        .findFirst()
        .orElseThrow(
            () -> new IllegalArgumentException("there is no replicated table '" + table + "'"));
  }

  /// Reads the next page, or returns false if there is none.
  public boolean readPage() {
    engine.reloadIfInvalidated();
    while (!kinds.isEmpty()) {
      List<Conflict> listed = engine.conflicts().next(kinds.element(), last, PAGE_SIZE);
      if (!listed.isEmpty()) {
        last = listed.getLast();
        page =
            listed.stream()
                .filter(conflict -> table == null || conflict.row().table().equals(table))
                .flatMap(conflict -> Stream.ofNullable(engine.actions().actionFor(conflict)))
                .toList();
        return true;
      }
      kinds.remove();
      last = null;
    }
    return false;
  }

  /// Counts and runs those actions of the page that no write has affected since it was read.
  ///
  /// @return null if nothing was written
  public @Nullable Commit applyPage(boolean isDryRun) {
    engine.reloadIfInvalidated();
    List<PendingAction> unchanged =
        page.stream()
            .filter(action -> engine.conflicts().isListed(action.conflict()))
            .filter(action -> action.equals(engine.actions().actionFor(action.conflict())))
            .toList();
    Commit commit = isDryRun ? null : actions.run(unchanged);
    unchanged.forEach(this::count);
    return commit;
  }

  private void count(PendingAction action) {
    Conflict conflict = action.conflict();
    int applied = engine.conflicts().isListed(conflict) ? 0 : 1;
    counts.merge(
        List.of(conflict.row().table(), conflict.columns(), action.clause()),
        new ActionCount(conflict.row().table(), conflict.columns(), action.clause(), 1, applied),
        ActionCount::plus);
  }

  /// Returns an entry for each constraint that had pending actions.
  public List<ActionCount> counts() {
    return List.copyOf(counts.values());
  }
}
