package dev.verdigris.crr.tables;

import dev.verdigris.model.PackedKey;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.parser.Sql;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.PreparedStatements;
import dev.verdigris.sqlite.Rows;
import dev.verdigris.sqlite.Setting;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The engine's prepared statements on one connection, and the connection state that they need.
public final class EngineSql extends PreparedStatements {
  private @Nullable KeyTable keyTable;
  private boolean enforcesForeignKeys = true;
  private boolean enforcesChecks = true;
  private boolean firesTriggers = true;
  private boolean recordsDiscards = true;
  private final SortedMap<String, String> skippedTriggers = new TreeMap<>();

  private final TriggerRollbacks triggerRollbacks = new TriggerRollbacks();

  public EngineSql(Connection connection) {
    super(connection);
  }

  /// Returns whether transactions carry a causal context, and merges record what they discard.
  public boolean recordsDiscards() {
    return recordsDiscards;
  }

  public void disableDiscardRecording() {
    recordsDiscards = false;
  }

  public TriggerRollbacks triggerRollbacks() {
    return triggerRollbacks;
  }

  /// Returns the result of a query whose parameters are the values of a key.
  public Rows queryByKey(String sql, PackedKey key) {
    return KeyBinder.bind(get(sql), key).rows();
  }

  /// Returns the entry of `__vg_state` with this key, if there is one.
  public Rows state(String key) {
    return query("SELECT value FROM __vg_state WHERE key = ?1", key);
  }

  public boolean hasTable(String name) {
    return query("SELECT 1 FROM sqlite_schema WHERE name = ?1", name).exist();
  }

  /// Returns the `CREATE TABLE` statement of a table, or null if there is no such table.
  public @Nullable String definitionOf(String table) {
    return query("SELECT sql FROM sqlite_schema WHERE type = 'table' AND name = ?1", table).text();
  }

  /// Like [#definitionOf], but parsed. Also returns null for a virtual table.
  public @Nullable CreateTable parseDefinitionOf(String table) {
    String definition = definitionOf(table);
    return definition != null && Sql.parse(definition) instanceof CreateTable create
        ? create
        : null;
  }

  /// Returns the names of all triggers on a table.
  public List<String> triggersOn(String table) {
    return query(
            "SELECT name FROM sqlite_schema WHERE type = 'trigger' AND tbl_name = ?1 COLLATE"
                + " NOCASE",
            table)
        .texts();
  }

  /// Returns the virtual table that passes many keys to one statement. A write connection has one.
  public KeyTable keyTable() {
    KeyTable table = keyTable;
    if (table == null) {
      table = new KeyTable();
      connection().createTableFunction(KeyTable.NAME, table);
      keyTable = table;
    }
    return table;
  }

  /// Runs `work` with foreign key checks and actions disabled.
  public void withoutForeignKeys(Runnable work) {
    boolean before = enforcesForeignKeys;
    enforceForeignKeys(false);
    try {
      work.run();
    } finally {
      enforceForeignKeys(before);
    }
  }

  /// Enables or disables foreign key checks and actions. They are enabled initially and must be
  /// enabled whenever clients write. Each change makes SQLite recompile all statements.
  public void enforceForeignKeys(boolean enabled) {
    if (enforcesForeignKeys != enabled) {
      connection().set(Setting.FOREIGN_KEYS, enabled);
      enforcesForeignKeys = enabled;
    }
  }

  public boolean enforcesForeignKeys() {
    return enforcesForeignKeys;
  }

  /// Enables or disables `CHECK` constraints. They are enabled initially and must be enabled
  /// whenever clients write. Each change makes SQLite recompile all statements, and aborts those
  /// that are running.
  public void enforceChecks(boolean enabled) {
    if (enforcesChecks != enabled) {
      connection().exec("PRAGMA ignore_check_constraints = " + (enabled ? "OFF" : "ON"));
      enforcesChecks = enabled;
    }
  }

  public boolean enforcesChecks() {
    return enforcesChecks;
  }

  /// Runs `work` with `CHECK` constraints disabled. The caller must list the violations.
  public void withoutChecks(Runnable work) {
    boolean before = enforcesChecks;
    enforceChecks(false);
    try {
      work.run();
    } finally {
      enforceChecks(before);
    }
  }

  /// Runs `work` without firing any trigger, so its writes are not captured either.
  public void withoutTriggers(Runnable work) {
    boolean before = firesTriggers;
    fireTriggers(false);
    try {
      work.run();
    } finally {
      fireTriggers(before);
    }
  }

  private void fireTriggers(boolean enabled) {
    connection().set(Setting.TRIGGERS, enabled);
    firesTriggers = enabled;
  }

  /// Repeats a write without triggers after it has failed, and records that if it then succeeds.
  void skipTriggers(String table, String failure, Runnable write) {
    withoutTriggers(write);
    skippedTriggers.put(table, failure);
  }

  /// Records that a trigger stopped early, and that its row was written.
  void recordFailedTrigger(String table, String failure) {
    skippedTriggers.put(table, failure);
  }

  /// Returns the tables whose triggers were skipped since the last call, each with the last error.
  public SortedMap<String, String> takeSkippedTriggers() {
    var taken = new TreeMap<>(skippedTriggers);
    skippedTriggers.clear();
    return taken;
  }
}
