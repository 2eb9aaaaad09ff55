package dev.verdigris.schema;

import dev.verdigris.crr.AlterationException;
import dev.verdigris.crr.Alterations;
import dev.verdigris.crr.Engine;
import dev.verdigris.crr.conflicts.Conflict;
import dev.verdigris.crr.merge.UnstorableRowException;
import dev.verdigris.crr.tables.ForcedWrite;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.UniqueKeys;
import dev.verdigris.crr.tables.UnwrittenCells;
import dev.verdigris.schema.SchemaException.Code;
import dev.verdigris.sql.Constraint;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Span;
import dev.verdigris.sql.parser.Sql;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.ResultCode;
import dev.verdigris.sqlite.SqliteException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Migrates a database's replicated tables to a schema, within the current transaction.
///
/// It first plans all tables and collects the destructive changes. If there are any and they are
/// not permitted, nothing is changed. Otherwise it runs the planned steps.
public final class SchemaChange {
  private final Engine engine;
  private final Connection connection;
  private final Alterations alterations;
  private final SchemaBuilder.Result desired;
  private final DestructiveChanges destructiveChanges;
  private final ParsedSchema existing;
  private final List<Step> steps = new ArrayList<>();
  private final Set<String> changed = new LinkedHashSet<>();
  private boolean isFromCluster; // and not from schema files

  /// One planned operation on a table.
  private record Step(String table, Runnable work) {}

  private SchemaChange(Engine engine, SchemaBuilder.Result desired) {
    this.engine = engine;
    this.connection = engine.sql().connection();
    this.alterations = engine.alterations();
    this.desired = desired;
    this.destructiveChanges = new DestructiveChanges(connection);
    var names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    names.addAll(desired.schema().tables().keySet());
    this.existing = ParsedSchema.of(connection, names::contains);
  }

  /// The result of a schema change.
  ///
  /// @param changed the tables that were created or dropped, or whose columns, keys or indexes
  ///     changed
  /// @param omittedTables the replicated tables that the schema omits and that were kept
  /// @param locations where the schema defines each table
  /// @param failures the cluster tables whose definition could not be applied on this node, with
  ///     the reason
  /// @param overruled descriptions of the definitions that lost to concurrent ones
  /// @param droppedTriggers the local triggers on the tables that other nodes have dropped
  public record Outcome(
      List<String> changed,
      List<String> omittedTables,
      Map<String, SourceLocation> locations,
      Map<String, String> failures,
      List<String> overruled,
      List<String> droppedTriggers) {
    public Outcome {
      changed = List.copyOf(changed);
      omittedTables = List.copyOf(omittedTables);
      locations = Collections.unmodifiableMap(new TreeMap<>(locations));
      failures = Collections.unmodifiableMap(new TreeMap<>(failures));
      overruled = List.copyOf(overruled);
      droppedTriggers = List.copyOf(droppedTriggers);
    }

    public static Outcome of(List<String> changed, List<String> omittedTables) {
      return new Outcome(changed, omittedTables, Map.of(), Map.of(), List.of(), List.of());
    }
  }

  /// Applies a schema.
  ///
  /// @param others tables that are managed elsewhere and must not be reported or dropped
  /// @throws SchemaException if the schema cannot be applied. The transaction must then be rolled
  ///     back
  public static Outcome apply(
      Engine engine, List<SchemaText> texts, Permission permission, Collection<String> others) {
    var change = new SchemaChange(engine, SchemaBuilder.build(texts));
    ForeignKeyRules.check(change.desired);
    for (ParsedSchema.Table table : change.desired.schema().tables().values()) {
      LocalNames.requireOwnIdentities(
          engine.tables().identities(), table, change.location(table.name()));
    }
    change.desired.schema().tables().values().forEach(change::plan);
    List<String> omittedTables =
        engine.tables().present().stream()
            .map(ReplicatedTable::name)
            .filter(table -> !Names.isInternal(table) && !others.contains(table))
            .filter(table -> !change.desired.schema().tables().containsKey(table))
            .toList();
    switch (permission) {
      case ADDITIVE -> change.destructiveChanges.rejectIfAny();
      case DESTRUCTIVE -> omittedTables.forEach(change::planDrop);
    }
    var duplicates = new DuplicateCheck(engine, change.existing.tables().keySet());
    var violations = new ViolationCheck(engine, change.existing.tables().keySet());
    var triggers = new UserTriggers(engine);
    triggers.recordWorking();
    change.execute();
    if (!change.changed.isEmpty()) {
      change.alterations.finish();
      triggers.requireStillWorking(change::location);
    }
    duplicates.rejectNew();
    violations.rejectNew(change.changed, change::location);
    return new Outcome(
        List.copyOf(change.changed),
        permission == Permission.DESTRUCTIVE ? List.of() : omittedTables,
        change.desired.locations(),
        Map.of(),
        List.of(),
        List.of());
  }

  /// Applies one table definition from the cluster schema, even if that is destructive. If the key
  /// changes, the rows under the old key move to shadow storage, as for a dropped table. The caller
  /// must call [Alterations#finish] after the last table, and check the [UserTriggers].
  ///
  /// @return whether anything changed
  /// @throws SchemaException if the definition cannot be applied. The caller must roll back its
  ///     effects
  static boolean applyClusterTable(Engine engine, List<SchemaText> texts) {
    var change = new SchemaChange(engine, SchemaBuilder.build(texts));
    change.isFromCluster = true;
    change.desired.schema().tables().values().forEach(change::plan);
    change.execute();
    return !change.changed.isEmpty();
  }

  /// Drops a table, under the same conditions as [#applyClusterTable].
  static void drop(Engine engine, String table) {
    var change = new SchemaChange(engine, SchemaBuilder.build(List.of()));
    change.planDrop(table);
    change.execute();
  }

  /// Drops those of the given indexes that exist, under the same conditions as
  /// [#applyClusterTable].
  static void dropIndexes(Engine engine, String table, Collection<String> indexes) {
    var change = new SchemaChange(engine, SchemaBuilder.build(List.of()));
    ParsedSchema.Table existing =
        ParsedSchema.of(change.connection, table::equals).tables().get(table);
    if (existing != null && engine.tables().find(table) != null) {
      indexes.stream()
          .filter(existing.indexes()::containsKey)
          .forEach(index ->
              change.add(
                  table,
                  () ->
                      change.alterations.changeIndex(table, "DROP INDEX " + Names.quoted(index))));
      change.execute();
    }
  }

  private void execute() {
    // Merged rows may violate a CHECK constraint. A local change must add no violation, which
    // ViolationCheck verifies.
    engine.sql().withoutChecks(() -> steps.forEach(this::run));
    if (!steps.isEmpty()) {
      alterations.reloadTables();
    }
  }

  private void run(Step step) {
    try {
      step.work().run();
    } catch (AlterationException e) {
      throw new SchemaException(Code.ROWS_DO_NOT_FIT, e.message(), location(step.table()));
    } catch (UnstorableRowException e) {
      throw rowsDoNotFit(step, String.valueOf(e.getMessage()), ResultCode.CONSTRAINT);
    } catch (UniqueKeys.UnsupportedUniqueKeyException e) {
      throw new SchemaException(
          Code.UNIQUE_CONSTRAINT, String.valueOf(e.getMessage()), location(step.table()));
    } catch (SqliteException e) {
      if (e.isFatal() || e.isInterrupted()) {
        throw e;
      }
      throw rowsDoNotFit(step, e.message(), e.extendedCode());
    }
    changed.add(step.table());
  }

  private SchemaException rowsDoNotFit(Step step, String problem, int code) {
    return new SchemaException(
        Code.ROWS_DO_NOT_FIT,
        "table '"
            + step.table()
            + "' cannot be changed: "
            + problem.replace(Alterations.REBUILT, step.table())
            + "; fix the rows or change the definition",
        location(step.table()),
        code);
  }

  private @Nullable SourceLocation location(String table) {
    return desired.locations().get(table);
  }

  private void add(String table, Runnable work) {
    steps.add(new Step(table, work));
  }

  private void plan(ParsedSchema.Table table) {
    requireSameCase(table, "table", table.name(), existing.tables().keySet());
    ParsedSchema.Table present = existing.tables().get(table.name());
    if (isFromCluster && present != null && hasColumnDifferingInCase(table, present)) {
      planRecreation(table);
      return;
    }
    if (present != null) {
      table
          .columns()
          .keySet()
          .forEach(column -> requireSameCase(table, "column", column, present.columns().keySet()));
    }
    ReplicatedTable replicated = engine.tables().find(table.name());
    if (present == null) {
      planCreation(table);
    } else if (replicated == null) {
      planAdoption(table, present);
    } else if (!present.hasSameKeyAs(table)) {
      planRekey(table, present, replicated);
      return;
    } else if (!planColumns(table, present, replicated)) {
      return;
    }
    planIndexes(table, present == null ? Map.of() : present.indexes());
  }

  /// Plans to drop and recreate a table. If the key length is unchanged, the rows are restored with
  /// the columns that remain.
  private void planRecreation(ParsedSchema.Table table) {
    planDrop(table.name());
    planCreation(table);
    planIndexes(table, Map.of());
  }

  private static boolean hasColumnDifferingInCase(
      ParsedSchema.Table table, ParsedSchema.Table present) {
    return table.columns().keySet().stream()
        .filter(column -> !present.columns().containsKey(column))
        .anyMatch(column -> present.columns().keySet().stream().anyMatch(column::equalsIgnoreCase));
  }

  private void planCreation(ParsedSchema.Table table) {
    add(
        table.name(),
        () -> {
          connection.exec(table.sql());
          alterations.replicate(table.name());
        });
  }

  /// SQLite treats `a` and `A` as the same name, but replication compares names case-sensitively.
  private void requireSameCase(
      ParsedSchema.Table table, String kind, String name, Set<String> existing) {
    for (String other : existing) {
      if (name.equalsIgnoreCase(other) && !existing.contains(name)) {
        throw new SchemaException(
            Code.SPELLED_OTHERWISE,
            kind
                + " '"
                + name
                + "' in the schema already exists as '"
                + other
                + "'; replication is case-sensitive, so use the existing spelling",
            location(table.name()));
      }
    }
  }

  private void planAdoption(ParsedSchema.Table table, ParsedSchema.Table present) {
    if (!present.hasSameDefinitionAs(table)) {
      throw new SchemaException(
          Code.TABLE_DIFFERS,
          "table '"
              + table.name()
              + "' already exists as a local table with a different definition: "
              + present.sql()
              + "; make the schema match the table, or rename one of the two",
          location(table.name()));
    }
    add(
        table.name(),
        () -> {
          TableRules.forbidNullKeys(connection, table.name());
          alterations.replicate(table.name());
        });
  }

  private void planRekey(
      ParsedSchema.Table table, ParsedSchema.Table present, ReplicatedTable replicated) {
    if (isFromCluster) {
      planRecreation(table);
      return;
    }
    if (table.keys().size() == present.keys().size()) {
      String other = Names.quoted(table.name() + "_2");
      throw new SchemaException(
          Code.KEY_REPLACED,
          "won't replace the primary key of table '"
              + table.name()
              + "' ("
              + String.join(", ", present.keys())
              + ") or its collation: peers identify rows by their key values and could not"
              + " distinguish old keys from new ones. Instead, leave this table unchanged and add a"
              + " table with another name and the new key; reload all nodes; on one of them, run"
              + " INSERT INTO "
              + other
              + " SELECT … FROM "
              + Names.quoted(table.name())
              + "; then remove the old table from the schema files and reload with"
              + " --allow-destructive",
          location(table.name()));
    }
    destructiveChanges.addKeyChange(table, present, location(table.name()));
    add(table.name(), () -> alterations.rekey(replicated, createSqlForName(table)));
    planIndexes(table, Map.of());
  }

  /// Plans the column changes of a table.
  ///
  /// @return false if the table is rebuilt, in which case its indexes have been planned too
  private boolean planColumns(
      ParsedSchema.Table table, ParsedSchema.Table present, ReplicatedTable replicated) {
    if (present.hasSameDefinitionAs(table)) {
      return true;
    }
    boolean needsRebuild = false;
    var added = new ArrayList<String>();
    for (Map.Entry<String, ParsedSchema.Column> column : table.columns().entrySet()) {
      if (!present.columns().containsKey(column.getKey())) {
        added.add(column.getKey());
        needsRebuild |= column.getValue().needsRebuild();
      }
    }
    boolean isDestructive =
        destructiveChanges.addColumnChanges(table, present, location(table.name()));
    boolean changes =
        !present.constraints().equals(table.constraints())
            || present.columns().entrySet().stream()
                .anyMatch(
                    column -> !column.getValue().equals(table.columns().get(column.getKey())));
    if (isDestructive || changes || needsRebuild || !rowsFitGeneratedColumns(table, added)) {
      if (!isFromCluster) {
        add(table.name(), () -> requireValues(present, table));
      }
      add(table.name(), () -> alterations.rebuild(replicated, createSqlForName(table)));
      planIndexes(table, Map.of());
      add(table.name(), () -> fillAddedColumns(present, table));
      return false;
    }
    add(
        table.name(),
        () -> {
          addColumns(table, added);
          alterations.registerAddedColumns(replicated);
        });
    return true;
  }

  private void addColumns(ParsedSchema.Table table, List<String> columns) {
    for (String column : columns) {
      String definition = Objects.requireNonNull(table.columns().get(column)).definition();
      connection.exec("ALTER TABLE " + Names.quoted(table.name()) + " ADD COLUMN " + definition);
    }
  }

  /// Returns whether the new virtual columns can be computed for all rows. Otherwise SQLite would
  /// reject them or leave rows unreadable, whereas a rebuild gives those rows placeholders.
  private boolean rowsFitGeneratedColumns(ParsedSchema.Table table, List<String> added) {
    List<String> counts =
        ((CreateTable) Sql.parse(table.sql()))
            .columns().stream()
                .filter(column -> added.contains(column.name().text()))
                .filter(column ->
                    column.constraints().stream().anyMatch(Constraint.Generated.class::isInstance))
                .map(column -> "count(" + Names.quoted(column.name().text()) + ")")
                .toList();
    if (counts.isEmpty()) {
      return true;
    }
    if (!engine.conflicts().ofTable(Conflict.Kind.UNIQUE, table.name()).isEmpty()) {
      return false; // placeholders depend on the expressions that read them
    }
    boolean fit = true;
    connection.exec("SAVEPOINT vg_new_columns");
    try {
      engine.sql().withoutChecks(() -> addColumns(table, added));
      connection.exec(
          "SELECT " + String.join(", ", counts) + " FROM " + Names.quoted(table.name()));
    } catch (SqliteException e) {
      if (!ForcedWrite.isRetryable(engine.sql(), e)) {
        throw e;
      }
      fit = false;
    }
    connection.exec("ROLLBACK TO vg_new_columns; RELEASE vg_new_columns");
    return fit;
  }

  private void fillAddedColumns(ParsedSchema.Table before, ParsedSchema.Table after) {
    if (isFromCluster) {
      AddedColumns.fillRandomDefaults(engine, before, after, UnwrittenCells.Scope.OWN_ROWS);
    } else {
      AddedColumns.fillRequiredDefaults(engine, before, after);
    }
  }

  private void requireValues(ParsedSchema.Table before, ParsedSchema.Table after) {
    try {
      NotNullCheck.check(connection, before, after);
    } catch (SchemaException e) {
      throw e.at(location(after.name()));
    }
  }

  private static Function<String, String> createSqlForName(ParsedSchema.Table table) {
    Span name = ((CreateTable) Sql.parse(table.sql())).name().span();
    return other ->
        table.sql().substring(0, name.start())
            + Names.quoted(other)
            + table.sql().substring(name.end());
  }

  /// Plans to drop the indexes that the schema no longer has, and to create new or changed ones.
  private void planIndexes(ParsedSchema.Table table, Map<String, String> before) {
    for (Map.Entry<String, String> index : before.entrySet()) {
      if (!isSame(index.getValue(), table.indexes().get(index.getKey()))) {
        add(
            table.name(),
            () ->
                alterations.changeIndex(
                    table.name(), "DROP INDEX " + Names.quoted(index.getKey())));
      }
    }
    for (Map.Entry<String, String> index : table.indexes().entrySet()) {
      if (!isSame(index.getValue(), before.get(index.getKey()))) {
        add(table.name(), () -> alterations.changeIndex(table.name(), index.getValue()));
      }
    }
  }

  /// Compares canonical SQL, so that whitespace and comments do not cause a rebuild.
  static boolean isSame(String index, @Nullable String other) {
    return other != null && Sql.parse(index).sql().equals(Sql.parse(other).sql());
  }

  private void planDrop(String table) {
    ReplicatedTable replicated = Objects.requireNonNull(engine.tables().find(table));
    add(table, () -> alterations.drop(replicated));
  }
}
