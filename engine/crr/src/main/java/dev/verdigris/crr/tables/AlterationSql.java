package dev.verdigris.crr.tables;

import static dev.verdigris.crr.tables.Names.quoted;
import static dev.verdigris.crr.tables.TableSql.CELLS;
import static dev.verdigris.crr.tables.TableSql.SITE;
import static dev.verdigris.crr.tables.TableSql.VER;
import static dev.verdigris.crr.tables.TableSql.list;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Generates the bulk statements that update all rows or clocks of a replicated table when its
/// definition or the database's owner changes.
public final class AlterationSql {
  private final ReplicatedTable table;
  private final TableSql tableSql;
  private final TriggerSql triggerSql;

  public AlterationSql(ReplicatedTable table) {
    this.table = table;
    this.tableSql = new TableSql(table);
    this.triggerSql = new TriggerSql(table);
  }

  /// Creates clocks for the rows that existed before the table became replicated.
  public String backfill() {
    return "INSERT INTO "
        + quoted(table.clock())
        + " SELECT "
        + list(table.keys(), key -> table.normalizedKeySql(key, "+" + quoted(key)))
        + ", "
        + triggerSql.initialStoredLength()
        + ", 0, vg_touched("
        + table.id()
        + ", "
        + list(table.keys(), key -> table.normalizedKeySql(key, quoted(key)))
        + "), "
        + triggerSql.insertedCells()
        + " FROM "
        + quoted(table.name())
        + " ORDER BY "
        + list(table.keys(), Names::quoted);
  }

  /// Reassigns one actor's writes, up to a version, to another actor.
  ///
  /// @param from the ordinal of the old writer
  /// @param to the ordinal of the new writer
  /// @param function see [dev.verdigris.crr.versions.NewIdentity]
  public String reassignWriter(long from, long to, long lastVersion, String function) {
    return "UPDATE "
        + quoted(table.clock())
        + " SET "
        + CELLS
        + " = CASE WHEN "
        + CELLS
        + " IS NULL THEN NULL ELSE "
        + function
        + "("
        + table.columns().size()
        + ", "
        + table.initialColumns()
        + ", "
        + SITE
        + ", "
        + VER
        + ", "
        + CELLS
        + ") END, "
        + SITE
        + " = CASE WHEN "
        + SITE
        + " = "
        + from
        + " AND "
        + VER
        + " <= "
        + lastVersion
        + " THEN "
        + to
        + " ELSE "
        + SITE
        + " END WHERE "
        + SITE
        + " = "
        + from
        + " OR "
        + CELLS
        + " IS NOT NULL";
  }

  /// Copies the cells of a column that have clocks to shadow storage.
  public String copyToShadowStorage(int column) {
    return "INSERT OR REPLACE INTO __vg_attic SELECT "
        + table.id()
        + ", vg_pack("
        + list(table.keys(), key -> "c." + quoted(key))
        + "), "
        + column
        + ", "
        + tableSql.value(column)
        + tableSql.fromClockAndRow()
        + " WHERE "
        + tableSql.cellIsPresent(column);
  }

  /// Copies to shadow storage the values of a column that `next` would convert.
  public String saveOriginals(int column, Storage next) {
    return copyToShadowStorage(column) + " AND " + next.alters(tableSql.value(column));
  }

  /// Removes from shadow storage the values that `next` stores unchanged, except those of hidden rows.
  public String dropOriginals(int column, Storage next) {
    return "DELETE FROM __vg_attic WHERE tbl = "
        + table.id()
        + " AND col = "
        + column
        + " AND NOT "
        + next.alters("value")
        + " AND NOT "
        + HiddenRows.isMarkedSql(table, "__vg_attic.key");
  }

  /// Like [#dropOriginals], for one row and only if `holder` shows the value. The parameters are the key's
  /// values, followed by the packed key.
  public String dropShownOriginal(int column, Storage next, String holder) {
    return dropOriginals(column, next)
        + " AND key = ?"
        + (table.keys().size() + 1)
        + " AND quote(value) = (SELECT quote("
        + quoted(table.columns().get(column))
        + ") FROM "
        + quoted(holder)
        + " WHERE "
        + tableSql.keyIsBound()
        + ")";
  }

  /// Copies the live rows into a table with the same key.
  ///
  /// @param targetColumns the columns of the target table
  /// @param implicitDefaults the implicit defaults of the target table
  /// @param isUnique whether to skip rows that violate a constraint of the target table
  public String copyRows(
      String to,
      TableColumns targetColumns,
      Map<String, ImplicitDefault> implicitDefaults,
      boolean isUnique) {
    var values = new LinkedHashMap<String, String>();
    table.keys().forEach(key -> values.put(key, "t." + quoted(key)));
    for (String name : targetColumns.columns()) {
      String fallback = Objects.requireNonNull(implicitDefaults.get(name)).value();
      int column = table.columns().indexOf(name);
      values.putIfAbsent(
          name,
          column < 0 || !table.hasColumn(column)
              ? fallback
              : "CASE WHEN "
                  + tableSql.cellIsPresent(column)
                  + " THEN "
                  + targetColumns.storage(name).accepted(tableSql.value(column), fallback)
                  + " ELSE "
                  + fallback
                  + " END");
    }
    return "INSERT "
        + (isUnique ? "OR IGNORE " : "")
        + "INTO "
        + quoted(to)
        + "("
        + list(List.copyOf(values.keySet()), Names::quoted)
        + ") SELECT "
        + String.join(", ", values.values())
        + tableSql.fromClockAndRow()
        + " WHERE t."
        + quoted(table.keys().getFirst())
        + " IS NOT NULL";
  }

  /// Like [TableSql#selectAll], but only for the live rows that are missing from another table.
  public String selectMissing(String other) {
    return tableSql.selectAll()
        + " WHERE t."
        + quoted(table.keys().getFirst())
        + " IS NOT NULL "
        + "AND NOT EXISTS (SELECT 1 FROM "
        + quoted(other)
        + " o WHERE "
        + tableSql.and(key -> "o." + quoted(key) + " = t." + quoted(key))
        + ")";
  }
}
