package dev.verdigris.store;

import dev.verdigris.crr.types.DiscardedWrite;
import dev.verdigris.crr.types.HiddenSchemaStats;
import dev.verdigris.crr.types.ListedConflict;
import dev.verdigris.schema.Ddl;
import dev.verdigris.schema.Permission;
import dev.verdigris.schema.SchemaException;
import dev.verdigris.schema.SchemaText;
import dev.verdigris.schema.SchemaView;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Changes and inspects the schema of the replicated tables.
///
/// The methods may be called from any thread and block until done.
public interface SchemaAdministration {
  /// Like [#applySchema(Deadline, List, Permission)], but allows only additive changes.
  default SchemaResult applySchema(Deadline deadline, List<String> statements) {
    return applySchema(deadline, SchemaText.all("schema", statements), Permission.ADDITIVE);
  }

  /// Changes the replicated tables to match the `CREATE TABLE` and `CREATE INDEX` statements in
  /// `texts`.
  ///
  /// @throws SchemaException if the change is not possible; the database is unchanged
  SchemaResult applySchema(Deadline deadline, List<SchemaText> texts, Permission permission);

  /// Sets the effect of client DDL. In cluster mode, also applies the DDL of other nodes.
  SchemaResult setDdlMode(Deadline deadline, Ddl mode);

  /// Describes the replicated tables, for display.
  SchemaView schemaView();

  /// Returns the tables whose cluster definition this node cannot apply, or whose triggers do not
  /// compile, each with the reason. Waits for the writer.
  Map<String, String> schemaMismatches();

  /// Returns a counter that increases after each commit that changes the schema. Does not block.
  long schemaGeneration();

  /// Returns statistics on the stored data that the current schema does not show.
  HiddenSchemaStats hiddenSchemaStats();

  /// Returns at most `limit` unresolved constraint conflicts.
  List<ListedConflict> conflicts(int limit);

  long conflictCount();

  /// Runs the `ON DELETE` or `ON CONFLICT` action of every listed conflict that has one, in replicated
  /// transactions.
  ///
  /// @param table the only table whose conflicts count, or null for all
  /// @param awaitMissingWrites runs between reading some conflicts and acting on them. A node that
  ///     lacks writes lists valid rows, so this must wait for those writes, or throw
  /// @throws IllegalArgumentException if there is no such replicated table
  List<ActionCount> applyPendingActions(
      @Nullable String table, boolean isDryRun, Runnable awaitMissingWrites);

  /// Returns the newest writes that concurrent changes have discarded, with long values truncated.
  List<DiscardedWrite> discardedWrites(int limit, int valueLengthMax);

  long discardedWriteCount();

  /// Returns how many writes to users' tables were recorded as discarded in the last hour.
  long recentDiscardedWriteCount();
}
