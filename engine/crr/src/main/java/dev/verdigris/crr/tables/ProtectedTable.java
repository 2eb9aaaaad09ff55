package dev.verdigris.crr.tables;

import dev.verdigris.model.Changeset;

/// The replicated table that holds the node's own secrets, such as credential hashes. Clients can
/// neither read nor write it. Its keys also appear in the version log and are not secret.
public final class ProtectedTable {
  public static final String NAME = Changeset.PROTECTED_TABLE;

  public static final String CREATE =
      "CREATE TABLE "
          + NAME
          + "(space TEXT NOT NULL, name TEXT NOT NULL, value TEXT, PRIMARY KEY (space, name))"
          + " WITHOUT ROWID";

  private static final int KEY_COLUMNS = 2;

  private ProtectedTable() {}

  /// Returns whether the table exists locally. It is created with its first row.
  public static boolean isPresent(Tables tables) {
    ReplicatedTable table = tables.find(NAME, KEY_COLUMNS);
    return table != null && table.isPresent();
  }

  /// Returns whether the table's rows are in shadow storage, where version 0.1.0 keeps them.
  public static boolean isInShadowStorage(Tables tables) {
    ReplicatedTable table = tables.find(NAME, KEY_COLUMNS);
    return table != null && !table.isPresent();
  }
}
