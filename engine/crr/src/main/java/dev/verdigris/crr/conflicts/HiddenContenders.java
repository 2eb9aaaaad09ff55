package dev.verdigris.crr.conflicts;

import dev.verdigris.crr.conflicts.Conflict.Kind;
import dev.verdigris.crr.tables.DatabaseFormat;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.HiddenRows;
import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.tables.UniqueKey;
import dev.verdigris.model.PackedKey;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Applies [Visibility] to the rows that share unique values with a hidden row, directly or through
/// other rows.
///
/// [Uniqueness] resolves one key at a time among the visible rows. That is the whole result unless
/// a row is hidden, or an expression fails on a value that it must show. Those rows are decided
/// again from their cells, whatever they show now, and only the rows that differ are rewritten.
final class HiddenContenders {
  /// The key in `__vg_state` of the number that tells whether the indexes match the database. A
  /// rollback restores an older number.
  private static final String REVISION_KEY = "contender_revision";

  private final EngineSql sql;
  private final Tables tables;
  private final Conflicts conflicts;
  private final Uniqueness uniqueness;
  private final Function<String, RowPlacement> placements;
  private final Map<String, ContenderIndex> indexes = new HashMap<>();

  /// The indexed tables in which a row may be hidden because its placeholders are taken. A change to
  /// any row may free one.
  private final Set<String> exhausted = new HashSet<>();

  private long revision;

  /// @param placements prepares a table for hidden rows, which can change the schema
  HiddenContenders(
      EngineSql sql,
      Tables tables,
      Conflicts conflicts,
      Uniqueness uniqueness,
      Function<String, RowPlacement> placements) {
    this.sql = sql;
    this.tables = tables;
    this.conflicts = conflicts;
    this.uniqueness = uniqueness;
    this.placements = placements;
  }

  /// Discards the indexes. Must be called if rows or the schema change without [#resolve].
  void invalidate() {
    indexes.clear();
    exhausted.clear();
  }

  /// Decides the rows that a change may affect. The table must have a unique key.
  ///
  /// @param touched the changed rows of the table
  /// @param undecided those that are hidden, or for which an expression has failed
  /// @return the rows whose visible values changed
  List<RowKey> resolve(String table, List<PackedKey> touched, List<PackedKey> undecided) {
    if (!indexes.isEmpty() && storedRevision() != revision) {
      invalidate();
    }
    var seeds = new ArrayList<>(undecided);
    ContenderIndex index = indexes.get(table);
    if (index == null) {
      index = new ContenderIndex();
      indexes.put(table, index);
      seeds.addAll(hiddenRows(table));
    } else {
      seeds.addAll(affected(table, index, touched));
      if (seeds.isEmpty() && !exhausted.contains(table)) {
        return List.of();
      }
    }
    if ((exhausted.remove(table) || !seeds.isEmpty())
        && rows(table).uniques().values().stream().anyMatch(UniqueKey::placeholdersMayCollide)) {
      // Rows with different values compete for placeholders.
      seeds.addAll(hiddenRows(table));
      conflicts.ofTable(Kind.UNIQUE, table).forEach(loser -> seeds.add(loser.row().key()));
    }
    storeNextRevision();
    List<Contender> contenders = takeConnected(table, index, seeds);
    if (contenders.isEmpty()) {
      return List.of();
    }
    RowPlacement placement = placements.apply(table);
    Visibility.Decision decision = decide(table, placement, contenders);
    List<RowKey> changed = apply(table, placement, contenders, decision.visible());
    if (decision.lacksPlaceholders() || mayDependOnOtherRows(table, contenders, decision)) {
      exhausted.add(table);
    }
    if (contenders.stream().anyMatch(row -> isHidden(new RowKey(table, row.key())))) {
      contenders.forEach(index::add);
    }
    if (hidesDuplicate(contenders, decision)) {
      DatabaseFormat.Feature.UNIQUE_KEY_DEPENDENTS.markUsed(sql);
    }
    return changed;
  }

  /// Returns whether a row may have been hidden on account of a placeholder that an unrelated row can
  /// take or free. With several keys, even the step at which a row is hidden affects the others.
  private boolean mayDependOnOtherRows(
      String table, List<Contender> contenders, Visibility.Decision decision) {
    UniqueRows rows = rows(table);
    return contenders.stream()
        .filter(row -> !decision.visible().containsKey(row.key()))
        .flatMap(row -> row.claims().entrySet().stream())
        .filter(claim -> claim.getKey().unique().hasOnePlaceholder())
        .anyMatch(claim ->
            rows.uniques().size() > 1
                || rows.findPlaceholderOwner(claim.getKey().unique(), claim.getValue(), 0) != null);
  }

  /// Returns whether a hidden row shares a unique value with another row.
  private static boolean hidesDuplicate(List<Contender> contenders, Visibility.Decision decision) {
    var once = new HashSet<Contender.Entry>();
    Set<Contender.Entry> shared =
        contenders.stream()
            .flatMap(row -> row.claims().keySet().stream())
            .filter(entry -> !once.add(entry))
            .collect(Collectors.toSet());
    return contenders.stream()
        .filter(row -> !decision.visible().containsKey(row.key()))
        .flatMap(row -> row.claims().keySet().stream())
        .anyMatch(shared::contains);
  }

  private List<PackedKey> hiddenRows(String table) {
    return conflicts.ofTable(Kind.EXPRESSION, table).stream()
        .map(Conflict::row)
        .filter(this::isHidden)
        .map(RowKey::key)
        .toList();
  }

  private long storedRevision() {
    return sql.queryLong(
        "SELECT ifnull((SELECT value FROM __vg_state WHERE key = '" + REVISION_KEY + "'), 0)");
  }

  private void storeNextRevision() {
    revision = Math.max(revision, storedRevision()) + 1;
    sql.get("INSERT OR REPLACE INTO __vg_state VALUES ('" + REVISION_KEY + "', ?1)")
        .bindLong(1, revision)
        .run();
  }

  /// Returns the changed rows that are indexed, or that now have a value of an indexed row.
  private List<PackedKey> affected(String table, ContenderIndex index, List<PackedKey> touched) {
    if (index.isEmpty()) {
      return List.of();
    }
    UniqueRows rows = rows(table);
    return touched.stream()
        .filter(key -> {
          if (index.contains(key)) {
            return true;
          }
          Contender row = rows.contender(key);
          return row != null && index.competesWith(row);
        })
        .toList();
  }

  /// Returns the live rows that are connected to the seeds by their current or their indexed
  /// values, and removes them from the index.
  private List<Contender> takeConnected(String table, ContenderIndex index, List<PackedKey> seeds) {
    UniqueRows rows = rows(table);
    var found = new ArrayList<Contender>();
    var seen = new HashSet<PackedKey>();
    var pending = new ArrayDeque<>(seeds);
    while (!pending.isEmpty()) {
      PackedKey key = pending.remove();
      if (!seen.add(key)) {
        continue;
      }
      index.takeEntries(key).forEach(entry -> pending.addAll(index.takeRows(entry)));
      conflicts
          .conflictingWith(Kind.UNIQUE, new RowKey(table, key))
          .forEach(loser -> pending.add(loser.row().key()));
      Contender row = rows.contender(key);
      if (row != null) {
        found.add(row);
        row.claims()
            .forEach((entry, claim) -> {
              pending.addAll(index.takeRows(entry));
              PackedKey owner = rows.findOwner(entry.unique(), claim.values());
              if (owner != null) {
                pending.add(owner);
              }
            });
      }
    }
    Collections.sort(found);
    return found;
  }

  /// Only SQLite knows whether it can store a row, so each row is inserted on trial, without the
  /// others. All of that is rolled back.
  private Visibility.Decision decide(
      String table, RowPlacement placement, List<Contender> contenders) {
    var result = new ArrayList<Visibility.Decision>();
    BiPredicate<PackedKey, List<UniqueKey>> canStore =
        (key, lost) ->
            rolledBack(() -> {
              placement.reinsert(key, lost);
              return !isHidden(new RowKey(table, key));
            });
    Runnable trials =
        () ->
            result.add(
                rolledBack(() -> {
                  contenders.forEach(row -> placement.hide(row.key()));
                  return Visibility.decide(contenders, rows(table), canStore);
                }));
    sql.withoutTriggers(() -> sql.withoutChecks(() -> sql.withoutForeignKeys(trials)));
    return result.getFirst();
  }

  /// After an exception, the caller's transaction must be rolled back.
  private <T> T rolledBack(Supplier<T> work) {
    sql.control("SAVEPOINT vg_trial");
    T result = work.get();
    sql.control("ROLLBACK TO vg_trial");
    sql.control("RELEASE vg_trial");
    return result;
  }

  private List<RowKey> apply(
      String table,
      RowPlacement placement,
      List<Contender> contenders,
      Map<PackedKey, List<UniqueKey>> visible) {
    List<RowKey> all = contenders.stream().map(row -> new RowKey(table, row.key())).toList();
    List<RowKey> differing =
        all.stream().filter(row -> !shows(row, visible.get(row.key()))).toList();
    sql.withoutForeignKeys(() -> {
      for (RowKey row : differing) {
        conflicts.of(Kind.UNIQUE, row).forEach(conflicts::remove);
        placement.hide(row.key());
      }
      for (RowKey row : differing) {
        List<UniqueKey> lost = visible.get(row.key());
        if (lost != null) {
          placement.reinsert(row.key(), lost);
          if (!lost.isEmpty() && isHidden(row)) {
            // A value that it has won is another row's placeholder, which is moved below.
            placement.reinsert(row.key(), List.of());
          }
        }
      }
    });
    var changed = new ArrayList<>(differing);
    changed.addAll(uniqueness.afterMerge(all)); // lists each visible loser with its winner
    return changed;
  }

  /// Returns whether a row already is as decided.
  ///
  /// @param lost the keys that it has lost, or null if it must be hidden
  private boolean shows(RowKey row, @Nullable List<UniqueKey> lost) {
    if (lost == null || isHidden(row)) {
      return lost == null && isHidden(row);
    }
    return !uniqueness.isUndecided(row)
        && conflicts.of(Kind.UNIQUE, row).stream()
            .map(Conflict::columns)
            .collect(Collectors.toSet())
            .equals(
                lost.stream()
                    .map(unique -> Conflicts.columns(unique.columns()))
                    .collect(Collectors.toSet()));
  }

  private boolean isHidden(RowKey row) {
    return HiddenRows.isMarked(sql, Objects.requireNonNull(tables.find(row.table())), row.key());
  }

  private UniqueRows rows(String table) {
    return Objects.requireNonNull(uniqueness.rows(table));
  }
}
