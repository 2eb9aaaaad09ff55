package dev.verdigris.store.database;

import dev.verdigris.store.replica.WriteSession;
import java.util.List;

/// Writes the schema rows that release 0.7.0 writes.
final class EarlierRelease {
  private EarlierRelease() {}

  /// Rebuilds table `t` in place without a change. That release drops the copy, marks no drop, and
  /// keeps no past names.
  static void rebuild(Replica replica, RebuildOrder order, String columns) {
    List<String> steps =
        order == RebuildOrder.RENAME_LAST
            ? List.of("CREATE TABLE new_t(" + columns + ")", "DROP TABLE new_t")
            : List.of(
                "ALTER TABLE t RENAME TO old",
                "CREATE TABLE t(" + columns + ")",
                "DROP TABLE t",
                "ALTER TABLE old RENAME TO t");
    replica.transact(session -> {
      steps.forEach(session::execute);
      ((WriteSession) session)
          .writeProtected(connection -> {
            connection.exec("UPDATE __vg_schema SET definition = '' WHERE kind = 'TABLE DROPPED'");
            connection.exec("UPDATE __vg_schema SET past = NULL WHERE kind = 'TABLE NAME'");
            connection.exec(
                "UPDATE __vg_schema SET definition = '0' WHERE kind GLOB 'TABLE REMOVED" + " *'");
          });
      return true;
    });
  }
}
