package dev.verdigris.store.connection;

import dev.verdigris.crr.keys.KeyGenerator;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.schema.Ddl;
import dev.verdigris.schema.SchemaRefused;
import dev.verdigris.schema.SourceLocation;
import dev.verdigris.sqlite.Authorizer;
import dev.verdigris.sqlite.SqliteException;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Keeps clients away from what is ours: transactions, files, settings, the engine's tables, and
/// the shape of replicated tables.
///
/// Installed once per connection, since SQLite compiles all statements again whenever an authorizer
/// is set; asked only while a client's statement is compiled.
public final class ClientSqlAuthorizer implements Authorizer {
  /// Those that show something. With an argument they show a part of it.
  private static final Set<String> PRAGMAS_THAT_SHOW =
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

  /// Those that show something unless they are given an argument.
  private static final Set<String> PRAGMAS_THAT_SET =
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

  /// Refused on a read-only connection before triggers are compiled, whose functions it lacks.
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

  /// What SQLite writes into for each table, view, index and trigger, and for temporary ones.
  private static final String SCHEMA = "sqlite_master";

  private static final String TEMPORARY_SCHEMA = "sqlite_temp_master";

  private static final String REFUSED =
      "the schema is not for clients to change: db.ddl is \"refuse\" on this node, or its"
          + " schema files cannot be applied";

  private final @Nullable Tables replicated;
  private boolean on;
  private boolean isForShow;
  private boolean merging;
  private boolean needsClocks;
  private boolean changesSchema;
  private boolean isOfSchema;
  private @Nullable String schemaRule;
  private Ddl ddl = Ddl.LOCAL;
  private Map<String, SourceLocation> files = Map.of();
  private @Nullable String insertInto;
  private @Nullable String refusal;
  private @Nullable String notice;

  /// @param replicated the tables whose shape is guarded; null on a read-only connection
  public ClientSqlAuthorizer(@Nullable Tables replicated) {
    this.replicated = replicated;
  }

  public void on() {
    on = true;
    refusal = null;
  }

  /// As [#on], after something was done for the statement that is judged.
  public void resume() {
    on = true;
  }

  public void off() {
    on = false;
    isForShow = false;
  }

  /// As [#on], for a statement that is compiled to learn about it and never run.
  public void onForShow() {
    on();
    isForShow = true;
  }

  /// From now on, statements are compiled for merging what others wrote: in triggers, ours and
  /// users', what writes replicated tables is left out. What a trigger did at the writer is part
  /// of what comes from there; done once more here it would be in nobody's clocks. Statements so
  /// compiled must run at no other time.
  public void beginMerging() {
    merging = true;
  }

  public void endMerging() {
    merging = false;
  }

  /// Refuses statements that change the schema, with `reason`; null allows them again.
  public void keepSchema(@Nullable String reason) {
    schemaRule = reason;
  }

  /// What statements that change tables do from now on.
  public void govern(Ddl now) {
    ddl = now;
  }

  /// The tables that schema files define, and where.
  public void useFiles(Map<String, SourceLocation> places) {
    files = places;
  }

  /// Where a schema file defines a table; null if none does.
  public @Nullable SourceLocation placeOf(String table) {
    return files.get(table);
  }

  /// Whether clients' statements may change the tables of the cluster.
  public boolean isOfCluster() {
    return ddl == Ddl.CLUSTER && schemaRule == null;
  }

  /// Whether clients' statements may change any tables.
  public boolean allowsSchema() {
    return ddl != Ddl.REFUSE && schemaRule == null;
  }

  /// A client's statement is refused that SQLite was not asked about.
  public SqliteException refused(SchemaRefused refused) {
    refusal = refused.problem();
    return SqliteException.denied(refused.problem(), refused);
  }

  /// A client's statement has changed replicated tables.
  public void noteSchemaChange() {
    changesSchema = true;
  }

  /// Has the client know something of its statement.
  public void say(String remark) {
    notice = remark;
  }

  /// Whether the transaction under way has changed the schema.
  public boolean hasSchemaChange() {
    return changesSchema;
  }

  /// Whether a client's statement compiled since this was last asked reads clocks, or makes a
  /// trigger: then clocks must be written as rows are.
  public boolean takeNeedOfClocks() {
    boolean needed = needsClocks;
    needsClocks = false;
    return needed;
  }

  /// Whether a client's statement compiled since this was last asked changes the schema.
  public boolean takeSchemaChange() {
    boolean changes = changesSchema;
    changesSchema = false;
    return changes;
  }

  /// Whether the client's statement that was compiled since this was last asked changes the
  /// schema.
  public boolean takeIsOfSchema() {
    boolean is = isOfSchema;
    isOfSchema = false;
    return is;
  }

  /// What the client must know of its statement that was compiled since this was last asked;
  /// null if nothing.
  public @Nullable String takeNotice() {
    String said = notice;
    notice = null;
    return said;
  }

  /// The replicated table into which the client's statement inserts that was last compiled since
  /// this was last asked; null if there was none.
  public @Nullable String takeInsertInto() {
    String table = insertInto;
    insertInto = null;
    return table;
  }

  /// Why a statement was last refused, for people; null if none was since [#on].
  public @Nullable String refusal() {
    return refusal;
  }

  @Override
  public Verdict judge(
      Action action,
      @Nullable String first,
      @Nullable String second,
      @Nullable String database,
      @Nullable String within) {
    if (merging && within != null && !Names.isKeeper(within) && isCapture(action, first, second)) {
      return Verdict.IGNORE;
    }
    String reason = on ? refuse(action, first, second, within) : null;
    if (reason == null) {
      needsClocks |= on && needsClocks(action, first, within);
      if (on && action != Action.READ && SCHEMA.equals(first)) {
        isOfSchema = true;
        changesSchema = true;
      }
      if (on
          && action == Action.INSERT
          && within == null
          && replicated != null
          && first != null
          && replicated.find(first) != null) {
        insertInto = first;
      }
      if (on && notice == null && first != null) {
        notice = notice(action, first);
      }
      return Verdict.ALLOW;
    }
    refusal = reason;
    return Verdict.DENY;
  }

  /// Only what schema files define is on all nodes.
  private @Nullable String notice(Action action, String name) {
    return switch (action) {
      case CREATE_TABLE, CREATE_VIRTUAL_TABLE ->
          replicated != null && replicated.contains(name)
              ? null
              : "table "
                  + name
                  + " is on this node only, and so are its rows"
                  + (!isOfCluster()
                      ? ": to have it on all nodes, define it in their schema files and run"
                          + " `verdigris reload`"
                      : action == Action.CREATE_TABLE
                          ? ", until ALTER TABLE … ADD PRIMARY KEY (…) names its rows"
                          : "");
      case CREATE_VIEW ->
          "view " + name + " is on this node only: make it on each node" + " that shall have it";
      case CREATE_TRIGGER ->
          "trigger "
              + name
              + " is on this node only: what it writes to"
              + " replicated tables is on all";
      default -> null;
    };
  }

  private boolean needsClocks(Action action, @Nullable String first, @Nullable String within) {
    return switch (action) {
      case READ -> isInternal(first) && (within == null || !Names.keepsClocks(within));
      case CREATE_TRIGGER, CREATE_TEMP_TRIGGER -> {
        if (replicated != null) {
          replicated.expectTriggers();
        }
        yield true;
      }
      default -> false;
    };
  }

  /// `DELETE` cannot be left out: SQLite knows no such verdict. A trigger of ours keeps the rows,
  /// see [Names#isKeeper].
  private boolean isCapture(Action action, @Nullable String first, @Nullable String second) {
    return switch (action) {
      case FUNCTION -> Names.isInternalFunction(second);
      case INSERT, UPDATE ->
          isInternal(first) || replicated != null && first != null && replicated.contains(first);
      default -> false;
    };
  }

  private @Nullable String refuse(
      Action action, @Nullable String first, @Nullable String second, @Nullable String within) {
    boolean ours = within != null && Names.isInternal(within);
    if (replicated == null && !isForShow && WRITES.contains(action)) {
      return "statement is not readonly";
    }
    return switch (action) {
      case TRANSACTION, SAVEPOINT -> "the transaction is not the statement's to control";
      case ATTACH, DETACH -> "databases cannot be attached, detached or vacuumed";
      case PRAGMA -> refusePragma(first, second);
      case FUNCTION ->
          !ours && Names.isInternalFunction(second) && !KeyGenerator.isPick(second)
              ? "function " + second + " is internal"
              : null;
      case INSERT, UPDATE, DELETE ->
          TEMPORARY_SCHEMA.equals(first)
              ? "all clients share the connection, and what is temporary would hide tables"
                  + " from them: make a plain one, and drop it in the same transaction"
              : SCHEMA.equals(first) && schemaRule != null
                  ? schemaRule
                  : SCHEMA.equals(first) && ddl == Ddl.REFUSE
                      ? REFUSED
                      : !ours && isInternal(first) ? "table " + first + " is internal" : null;
      case CREATE_TABLE,
          CREATE_VIEW,
          CREATE_TEMP_TABLE,
          CREATE_TEMP_VIEW,
          CREATE_VIRTUAL_TABLE,
          DROP_VIEW,
          DROP_TEMP_TABLE,
          DROP_TEMP_VIEW,
          DROP_VIRTUAL_TABLE ->
          refuseName(first);
      case DROP_TABLE -> firstOf(refuseName(first), refuseShape(first));
      case ALTER_TABLE -> firstOf(refuseName(second), refuseShape(second));
      case CREATE_TRIGGER, DROP_TRIGGER -> firstOf(refuseName(first), refuseName(second));
      case CREATE_TEMP_TRIGGER,
          DROP_TEMP_TRIGGER,
          CREATE_INDEX,
          CREATE_TEMP_INDEX,
          DROP_INDEX,
          DROP_TEMP_INDEX ->
          firstOf(refuseName(first), firstOf(refuseName(second), refuseShape(second)));
      case OTHER -> "the statement does what this version does not know";
      case READ, SELECT, RECURSIVE, REINDEX, ANALYZE -> null;
    };
  }

  private static @Nullable String refusePragma(@Nullable String name, @Nullable String argument) {
    String pragma = name == null ? "" : name.toLowerCase(Locale.ROOT);
    boolean shows =
        PRAGMAS_THAT_SHOW.contains(pragma) || argument == null && PRAGMAS_THAT_SET.contains(pragma);
    return shows ? null : "PRAGMA " + pragma + " is not for clients";
  }

  private static @Nullable String refuseName(@Nullable String name) {
    return isInternal(name) ? "the name " + name + " is internal" : null;
  }

  private @Nullable String refuseShape(@Nullable String table) {
    if (replicated == null || table == null || !replicated.contains(table)) {
      return null;
    }
    if (schemaRule != null) {
      return schemaRule;
    }
    SourceLocation place =
        files.entrySet().stream()
            .filter(file -> Names.lowerAscii(file.getKey()).equals(Names.lowerAscii(table)))
            .map(Map.Entry::getValue)
            .findFirst()
            .orElse(null);
    return place != null
        ? "table " + table + " is defined by " + place + ": change it there, and reload"
        : "table " + table + " is replicated: change it in the schema files, and reload";
  }

  private static @Nullable String firstOf(@Nullable String a, @Nullable String b) {
    return a != null ? a : b;
  }

  private static boolean isInternal(@Nullable String name) {
    return name != null && Names.isInternal(name);
  }
}
