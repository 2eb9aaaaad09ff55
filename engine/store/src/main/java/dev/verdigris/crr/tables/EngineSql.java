package dev.verdigris.crr.tables;

import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.PreparedStatements;
import dev.verdigris.sqlite.Setting;
import org.jspecify.annotations.Nullable;

/// The engine's prepared statements on one connection, and the connection state that they need.
public final class EngineSql extends PreparedStatements {
  private @Nullable KeyTable keyTable;
  private boolean enforcesForeignKeys = true;

  public EngineSql(Connection connection) {
    super(connection);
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
}
