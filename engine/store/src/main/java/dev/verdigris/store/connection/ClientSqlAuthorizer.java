package dev.verdigris.store.connection;

import dev.verdigris.crr.keys.KeyGenerator;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.schema.Ddl;
import dev.verdigris.schema.SchemaException;
import dev.verdigris.schema.SourceLocation;
import dev.verdigris.sqlite.Authorizer;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.ProtectedNames;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The SQLite authorizer for client SQL. It denies transaction control, access to other files,
/// changes to settings and internal tables, and direct changes to the definition of replicated
/// tables.
///
/// It is installed once per connection, because setting an authorizer makes SQLite recompile every
/// statement, and it is enabled only while a client statement is compiled.
public final class ClientSqlAuthorizer implements Authorizer {
  /// Pragmas that only return information. Their argument selects what is returned.
  private static final Set<String> READ_ONLY_PRAGMAS =
      new TreeSet<>(
          Set.of(
              "collation_list",
              "compile_options",
              "data_version",
              "database_list",
              "foreign_key_list",
              "freelist_count",
              "function_list",
              "index_info",
              "index_list",
              "index_xinfo",
              "integrity_check",
              "module_list",
              "page_count",
              "pragma_list",
              "quick_check",
              "table_info",
              "table_list",
              "table_xinfo"));

  /// Pragmas that return a setting, and change it when given an argument.
  private static final Set<String> SETTING_PRAGMAS =
      new TreeSet<>(
          Set.of(
              "application_id",
              "auto_vacuum",
              "encoding",
              "foreign_keys",
              "journal_mode",
              "page_size",
              "recursive_triggers",
              "schema_version",
              "synchronous",
              "user_version"));

  /// On a read-only connection, these are denied before SQLite compiles triggers, which call
  /// functions that the connection lacks.
  private static final Set<Action> WRITES =
      EnumSet.of(
          Action.INSERT,
          Action.UPDATE,
          Action.DELETE,
          Action.CREATE_TABLE,
          Action.CREATE_INDEX,
          Action.CREATE_TRIGGER,
          Action.CREATE_VIEW,
          Action.CREATE_VIRTUAL_TABLE,
          Action.DROP_TABLE,
          Action.DROP_INDEX,
          Action.DROP_TRIGGER,
          Action.DROP_VIEW,
          Action.DROP_VIRTUAL_TABLE,
          Action.ALTER_TABLE,
          Action.REINDEX,
          Action.ANALYZE);

  /// The tables that SQLite writes for every permanent or temporary table, view, index and trigger.
  private static final String SCHEMA_TABLE = "sqlite_master";

  private static final String TEMP_SCHEMA_TABLE = "sqlite_temp_master";

  private static final String DDL_DISABLED_MESSAGE =
      "clients cannot change the schema: db.ddl is \"refuse\" on this node, or its schema files"
          + " cannot be applied";

  private final @Nullable Tables replicated;
  private boolean enabled;
  private boolean describeOnly;
  private boolean merging;
  private boolean needsClocks;
  private boolean changesSchema;
  private boolean statementIsDdl;
  private boolean changesProtected;
  private @Nullable String schemaLockReason;
  private Ddl ddlMode = Ddl.LOCAL;
  private Map<String, SourceLocation> fileTables = Map.of();
  private @Nullable String insertTarget;
  private @Nullable String denialReason;
  private @Nullable String notice;
  private @Nullable TableUsage recording;
  private @Nullable ClientStatements statements;

  /// @param replicated the tables whose definitions are protected; null on a read-only connection
  public ClientSqlAuthorizer(@Nullable Tables replicated) {
    this.replicated = replicated;
  }

  public void enable() {
    enabled = true;
    denialReason = null;
  }

  /// Like [#enable], but keeps the last denial reason. Used after internal work for the same
  /// statement.
  public void resume() {
    enabled = true;
  }

  public void disable() {
    enabled = false;
    describeOnly = false;
  }

  /// Like [#enable], for a statement that is compiled for inspection and never run.
  public void enableForDescribe() {
    enable();
    describeOnly = true;
  }

  /// Enters merge mode, in which statements are compiled for merging remote changes. Writes to
  /// replicated tables are omitted from both internal and user-defined triggers. The effects of a
  /// trigger on the originating node arrive as changes of their own, and repeating them here would
  /// create changes that no clock records. Statements compiled in this mode must not run outside
  /// it.
  public void beginMerging() {
    merging = true;
  }

  public void endMerging() {
    merging = false;
  }

  /// Denies schema changes with the message `reason`. Null allows them again.
  public void forbidSchemaChanges(@Nullable String reason) {
    schemaLockReason = reason;
  }

  /// Sets the effect of client DDL.
  public void setDdlMode(Ddl mode) {
    ddlMode = mode;
  }

  /// Sets the tables that schema files define, with the location of each definition.
  public void setFileTables(Map<String, SourceLocation> locations) {
    fileTables = locations;
  }

  /// Returns where a schema file defines a table, or null if none does.
  public @Nullable SourceLocation locationOf(String table) {
    return fileTables.get(table);
  }

  boolean isReplicated(String table) {
    return replicated != null && replicated.contains(table);
  }

  /// Returns whether client DDL may change cluster-wide tables.
  public boolean allowsClusterDdl() {
    return ddlMode == Ddl.CLUSTER && schemaLockReason == null;
  }

  /// Returns whether client DDL may change any table.
  public boolean allowsDdl() {
    return ddlMode != Ddl.REFUSE && schemaLockReason == null;
  }

  /// Records the denial of a client statement that SQLite did not compile, and returns the
  /// exception to throw.
  public SqliteException deny(SchemaException rejection) {
    denialReason = rejection.problem();
    return SqliteException.denied(rejection.problem(), rejection);
  }

  /// Like [#deny(SchemaException)], for a statement that the client is not permitted to run.
  public SqliteException deny(String reason) {
    denialReason = reason;
    return SqliteException.denied(reason, null);
  }

  /// Returns the checks for client statements on `connection`, on which this is the authorizer.
  public ClientStatements statements(Connection connection) {
    if (statements == null) {
      statements = new ClientStatements(connection, this);
    }
    return statements;
  }

  /// Runs the node's own SQL in the middle of a client's session.
  <T> T runUnchecked(Supplier<T> work) {
    boolean wasEnabled = enabled;
    enabled = false;
    try {
      return work.get();
    } finally {
      enabled = wasEnabled;
    }
  }

  /// Reports the actions of the statement that `compile` compiles and discards.
  void recordInto(TableUsage usage, Runnable compile) {
    String previousInsertTarget = insertTarget;
    recording = usage;
    try {
      compile.run();
    } finally {
      recording = null;
      insertTarget = previousInsertTarget;
    }
  }

  /// Records that a client statement has changed the definition of replicated tables.
  public void recordSchemaChange() {
    changesSchema = true;
  }

  /// Records that the current transaction may change protected records.
  public void recordProtectedChange() {
    changesProtected = true;
  }

  /// Returns whether [#recordProtectedChange] was called since the last call.
  public boolean takeProtectedChange() {
    boolean changes = changesProtected;
    changesProtected = false;
    return changes;
  }

  /// Sets the notice that the client receives for its statement.
  public void setNotice(String text) {
    notice = text;
  }

  /// Returns whether the current transaction has changed the schema.
  public boolean hasSchemaChange() {
    return changesSchema;
  }

  /// Returns whether a client statement compiled since the last call reads clocks or creates a
  /// trigger. Clocks must then be written together with their rows instead of being deferred.
  public boolean takeNeedsClocks() {
    boolean needed = needsClocks;
    needsClocks = false;
    return needed;
  }

  /// Returns whether any client statement compiled since the last call changes the schema.
  public boolean takeSchemaChange() {
    boolean changes = changesSchema;
    changesSchema = false;
    return changes;
  }

  /// Returns whether the client statement compiled since the last call is DDL.
  public boolean takeStatementIsDdl() {
    boolean isDdl = statementIsDdl;
    statementIsDdl = false;
    return isDdl;
  }

  /// Returns the notice for the client statement compiled since the last call, or null if there is
  /// none.
  public @Nullable String takeNotice() {
    String taken = notice;
    notice = null;
    return taken;
  }

  /// Returns the replicated table into which the most recent client statement inserts, or null if
  /// no such statement was compiled since the last call.
  public @Nullable String takeInsertTarget() {
    String table = insertTarget;
    insertTarget = null;
    return table;
  }

  /// Returns why the last statement was denied, or null if none was since [#enable].
  public @Nullable String denialReason() {
    return denialReason;
  }

  @Override
  public Verdict authorize(
      Action action,
      @Nullable String first,
      @Nullable String second,
      @Nullable String database,
      @Nullable String triggerOrView) {
    if (merging
        && triggerOrView != null
        && !Names.isDeleteGuard(triggerOrView)
        && !Names.isKeyRecorder(triggerOrView)
        && !ProtectedNames.isDeletedKeysTrigger(triggerOrView)
        && isOmittedWhenMerging(action, first, second)) {
      return Verdict.IGNORE;
    }
    String reason = enabled ? checkAction(action, first, second, triggerOrView) : null;
    if (reason == null) {
      if (recording != null) {
        recording.record(action, first, triggerOrView);
      }
      needsClocks |= enabled && needsClocks(action, first, triggerOrView);
      if (enabled && action != Action.READ && SCHEMA_TABLE.equals(first)) {
        statementIsDdl = true;
        changesSchema = true;
      }
      if (enabled
          && action == Action.INSERT
          && triggerOrView == null
          && replicated != null
          && first != null
          && replicated.find(first) != null) {
        insertTarget = first;
      }
      if (enabled && notice == null && first != null) {
        notice = noticeFor(action, first);
      }
      return Verdict.ALLOW;
    }
    denialReason = reason;
    return Verdict.DENY;
  }

  /// Returns a notice if the statement creates an object that is not replicated.
  private @Nullable String noticeFor(Action action, String name) {
    return switch (action) {
      case CREATE_TABLE, CREATE_VIRTUAL_TABLE ->
          replicated != null && replicated.contains(name)
              ? null
              : "table " + name + " and its rows exist only on this node; " + remedyFor(action);
      case CREATE_VIEW ->
          "view " + name + " exists only on this node; create it on each node that needs it";
      case CREATE_TRIGGER ->
          "trigger "
              + name
              + " exists only on this node; its writes to replicated tables are replicated";
      default -> null;
    };
  }

  /// Returns how to get a local table onto the other nodes.
  private String remedyFor(Action creation) {
    if (creation == Action.CREATE_VIRTUAL_TABLE) {
      return "virtual tables do not replicate, so create it on each node that needs it";
    } else if (allowsClusterDdl()) {
      // With IF NOT EXISTS, the table can be one with a key that was created in the local mode.
      return "to replicate it, add a primary key with ALTER TABLE … ADD PRIMARY KEY (…) or, if it"
          + " has one, rename the table, create it again and copy the rows";
    }
    return "to replicate it with its rows, define it with a primary key in a file of"
        + " db.schema_paths on every node, and run `verdigris reload` there; to replicate the"
        + " tables that you create later, set db.ddl = \"cluster\" on every node";
  }

  private boolean needsClocks(
      Action action, @Nullable String first, @Nullable String triggerOrView) {
    return switch (action) {
      case READ ->
          isInternal(first) && (triggerOrView == null || !Names.maintainsClocks(triggerOrView));
      case CREATE_TRIGGER, CREATE_TEMP_TRIGGER -> {
        if (replicated != null) {
          replicated.onUserTriggerCreated();
        }
        yield true;
      }
      default -> false;
    };
  }

  /// Returns whether merge mode omits this action. `DELETE` cannot be omitted, because SQLite does
  /// not support ignoring it. An internal trigger preserves those rows instead; see
  /// [Names#isDeleteGuard].
  private boolean isOmittedWhenMerging(
      Action action, @Nullable String first, @Nullable String second) {
    return switch (action) {
      case FUNCTION -> Names.isInternalFunction(second);
      case INSERT, UPDATE ->
          isInternal(first) || replicated != null && first != null && replicated.contains(first);
      default -> false;
    };
  }

  private @Nullable String checkAction(
      Action action,
      @Nullable String first,
      @Nullable String second,
      @Nullable String triggerOrView) {
    boolean inInternalTrigger = triggerOrView != null && Names.isInternal(triggerOrView);
    if (replicated == null && !describeOnly && WRITES.contains(action)) {
      return "statement is not readonly";
    }
    return switch (action) {
      case TRANSACTION, SAVEPOINT ->
          "transaction control statements are not allowed here; the node manages the transaction";
      case ATTACH, DETACH -> "databases cannot be attached, detached or vacuumed";
      case PRAGMA -> checkPragma(first, second);
      case FUNCTION ->
          !inInternalTrigger
                  && Names.isInternalFunction(second)
                  && !KeyGenerator.isKeyFunction(second)
                  && !Names.IS_LOCAL.equals(second)
              ? "function " + second + " is internal"
              : null;
      case INSERT, UPDATE, DELETE ->
          TEMP_SCHEMA_TABLE.equals(first)
              ? "temporary objects are not supported because all clients share one connection;"
                  + " create a regular object and drop it in the same transaction"
              : SCHEMA_TABLE.equals(first) && schemaLockReason != null
                  ? schemaLockReason
                  : SCHEMA_TABLE.equals(first) && ddlMode == Ddl.REFUSE
                      ? DDL_DISABLED_MESSAGE
                      : !inInternalTrigger && isInternal(first)
                          ? "table " + first + " is internal"
                          : null;
      case CREATE_TABLE,
          CREATE_VIEW,
          CREATE_TEMP_TABLE,
          CREATE_TEMP_VIEW,
          CREATE_VIRTUAL_TABLE,
          DROP_VIEW,
          DROP_TEMP_TABLE,
          DROP_TEMP_VIEW,
          DROP_VIRTUAL_TABLE ->
          checkName(first);
      case DROP_TABLE -> firstOf(checkName(first), checkTableDefinition(first));
      case ALTER_TABLE -> firstOf(checkName(second), checkTableDefinition(second));
      case CREATE_TRIGGER, DROP_TRIGGER -> firstOf(checkName(first), checkName(second));
      case CREATE_TEMP_TRIGGER,
          DROP_TEMP_TRIGGER,
          CREATE_INDEX,
          CREATE_TEMP_INDEX,
          DROP_INDEX,
          DROP_TEMP_INDEX ->
          firstOf(checkName(first), firstOf(checkName(second), checkTableDefinition(second)));
      case OTHER -> "the statement uses an operation that this version does not support";
      case READ ->
          ProtectedNames.isDeletedKeysTrigger(triggerOrView)
                  && ProtectedNames.DELETED_KEYS.equals(first)
              ? null
              : ProtectedNames.checkRead(first, second);
      case SELECT, RECURSIVE, REINDEX, ANALYZE -> null;
    };
  }

  private static @Nullable String checkPragma(@Nullable String name, @Nullable String argument) {
    String pragma = name == null ? "" : name.toLowerCase(Locale.ROOT);
    boolean isReadOnly =
        READ_ONLY_PRAGMAS.contains(pragma) || argument == null && SETTING_PRAGMAS.contains(pragma);
    return isReadOnly
        ? null
        : "PRAGMA " + pragma + " is not allowed for clients; " + alternativeTo(pragma);
  }

  private static String alternativeTo(String pragma) {
    return switch (pragma) {
      case "foreign_keys" ->
          "a user with access to all tables can send exactly `PRAGMA foreign_keys = OFF` as the"
              + " first statement of a write transaction";
      case "defer_foreign_keys" -> "declare the foreign key as DEFERRABLE INITIALLY DEFERRED";
      case "foreign_key_check" -> "orphans are listed in the table verdigris_conflicts";
      case "user_version", "application_id" -> "store the value in a table, which replicates";
      default -> "omit it, because the node manages its connections and its database file";
    };
  }

  private static @Nullable String checkName(@Nullable String name) {
    return isInternal(name) ? "the name " + name + " is internal" : null;
  }

  private @Nullable String checkTableDefinition(@Nullable String table) {
    if (replicated == null || table == null || !replicated.contains(table)) {
      return null;
    }
    if (schemaLockReason != null) {
      return schemaLockReason;
    }
    SourceLocation location =
        fileTables.entrySet().stream()
            .filter(file -> Names.lowerAscii(file.getKey()).equals(Names.lowerAscii(table)))
            .map(Map.Entry::getValue)
            .findFirst()
            .orElse(null);
    return location != null
        ? "table "
            + table
            + " is defined by "
            + location
            + "; change it there and run `verdigris reload`"
        : "table "
            + table
            + " is replicated; change it in the schema files and run `verdigris reload`,"
            + " or set db.ddl = \"cluster\" if it was created with DDL";
  }

  private static @Nullable String firstOf(@Nullable String a, @Nullable String b) {
    return a != null ? a : b;
  }

  private static boolean isInternal(@Nullable String name) {
    return name != null && Names.isInternal(name);
  }
}
