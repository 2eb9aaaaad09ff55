package dev.verdigris.crr.references;

import static dev.verdigris.crr.tables.Names.quoted;

import dev.verdigris.crr.tables.DatabaseFormat;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Keys;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.Statement;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Records the referenced [declared keys][ParentKey#isDeclared] that rows give up when they are
/// deleted or updated. The children of such a row cannot be found by its hidden key.
///
/// Temporary triggers fill a temporary table, so the record is rolled back with its transaction and
/// is not stored in the database. SQLite fires temporary triggers even while others are disabled.
final class ReleasedKeys {
  private static final String TABLE = Names.TABLE_PREFIX + "released";

  /// With a condition, SQLite writes no page if the table is empty.
  private static final String DELETE_ALL = "DELETE FROM temp." + TABLE + " WHERE true";

  /// The number of keys that are held in memory while searching for their children.
  private static final int PAGE_SIZE = 50_000;

  private final EngineSql sql;
  private final References references;

  ReleasedKeys(EngineSql sql, References references) {
    this.sql = sql;
    this.references = references;
  }

  /// Makes the triggers match the current foreign keys, and flags the file format if it has any.
  void installTriggers() {
    List<String> existing = sql.query("SELECT name FROM sqlite_temp_schema").texts();
    existing.stream()
        .filter(Names::isKeyRecorder)
        .forEach(name -> sql.connection().exec("DROP TRIGGER temp." + quoted(name)));
    references.toDeclaredKeys().forEach(this::createTriggers);
    if (!references.toDeclaredKeys().isEmpty()) {
      DatabaseFormat.Feature.UNIQUE_KEY_DEPENDENTS.markUsed(sql);
    } else if (existing.contains(TABLE)) {
      sql.run(DELETE_ALL); // the keys of a dropped parent
    }
  }

  /// Creates the triggers of a parent, unless another foreign key has done so.
  private void createTriggers(Reference reference) {
    List<String> columns = reference.parentKey().columns().stream().map(Names::quoted).toList();
    int parent = reference.parent().id();
    String action =
        " ON main.%s BEGIN INSERT INTO %s VALUES (%d, vg_pack(OLD.%s), OLD.%s); END"
            .formatted(
                quoted(reference.parent().name()),
                TABLE,
                parent,
                String.join(", OLD.", columns),
                quoted(reference.parent().keys().getFirst()));
    String create = "CREATE TEMP TRIGGER IF NOT EXISTS ";
    sql.connection()
        .exec(
            String.join(
                "; ",
                "CREATE TEMP TABLE IF NOT EXISTS "
                    + TABLE
                    + "(tbl INTEGER, key BLOB, hidden_key INTEGER)",
                create + Names.keyRecorder("delete_" + parent) + " AFTER DELETE" + action,
                create
                    + Names.keyRecorder("update_" + parent)
                    + " AFTER UPDATE OF "
                    + String.join(", ", columns)
                    + action));
  }

  /// Passes the normalized keys that a parent has released to `action`, in pages, each with the
  /// hidden key of the row that last had it.
  void forEachPage(Reference reference, Consumer<Map<PackedKey, PackedKey>> action) {
    long after = 0;
    while (true) {
      var page = new LinkedHashMap<PackedKey, PackedKey>();
      Statement rows =
          sql.get(
              "SELECT rowid, key, hidden_key FROM temp."
                  + TABLE
                  + " WHERE rowid > ?1 AND tbl = ?2 ORDER BY rowid LIMIT "
                  + PAGE_SIZE);
      rows.bindLong(1, after).bindLong(2, reference.parent().id());
      while (rows.step()) {
        after = rows.columnLong(0);
        var key = new PackedKey(rows.requireBlob(1));
        page.put(
            reference.parentKey().normalize(Keys.values(key)),
            PackedKey.pack(List.of(SqlValue.of(rows.columnLong(2)))));
      }
      rows.reset();
      if (page.isEmpty()) {
        return;
      }
      action.accept(page);
    }
  }

  void clear() {
    if (!references.toDeclaredKeys().isEmpty()) {
      sql.run(DELETE_ALL);
    }
  }
}
