package dev.verdigris.schema;

import dev.verdigris.crr.Alterations;
import dev.verdigris.crr.Engine;
import dev.verdigris.crr.AlterationException;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.UniqueKeys;
import dev.verdigris.schema.SchemaRefused.Code;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Span;
import dev.verdigris.sql.Sql;
import dev.verdigris.sqlite.Connection;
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

/// Makes a database's replicated tables what a schema says, within the transaction under way.
///
/// First all tables are looked at, and whatever would take data away is gathered; unless that is
/// permitted, nothing is done. Then each table is changed.
public final class SchemaChange {
  private final Engine engine;
  private final Connection connection;
  private final Alterations alterations;
  private final SchemaBuilder.Drawn wanted;
  private final DestructiveChanges losses;
  private final ParsedSchema there;
  private final List<Step> steps = new ArrayList<>();
  private final Set<String> changed = new LinkedHashSet<>();
  private boolean beginsAnew; // a table whose key is another one

  /// What is to be done to one table.
  private record Step(String table, Runnable work) {}

  private SchemaChange(Engine engine, SchemaBuilder.Drawn wanted) {
    this.engine = engine;
    this.connection = engine.sql().connection();
    this.alterations = engine.alterations();
    this.wanted = wanted;
    this.losses = new DestructiveChanges(connection);
    var names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    names.addAll(wanted.blueprint().tables().keySet());
    this.there = ParsedSchema.of(connection, names::contains);
  }

  /// What has been done.
  ///
  /// @param changed the tables that are new, gone, or have other columns, keys or indexes
  /// @param unnamed the replicated tables that the schema does not name and that stayed
  /// @param places where the schema defines its tables
  /// @param refused tables of the cluster that cannot be here what they are to be, and why
  /// @param overruled definitions that lost against others made at the same time, for people
  public record Outcome(
      List<String> changed,
      List<String> unnamed,
      Map<String, SourceLocation> places,
      Map<String, String> refused,
      List<String> overruled) {
    public Outcome {
      changed = List.copyOf(changed);
      unnamed = List.copyOf(unnamed);
      places = Collections.unmodifiableMap(new TreeMap<>(places));
      refused = Collections.unmodifiableMap(new TreeMap<>(refused));
      overruled = List.copyOf(overruled);
    }

    public static Outcome of(List<String> changed, List<String> unnamed) {
      return new Outcome(changed, unnamed, Map.of(), Map.of(), List.of());
    }
  }

  /// @param others tables that are not the schema's to name or drop
  /// @throws SchemaRefused if it is not possible; the transaction must be rolled back
  public static Outcome apply(
      Engine engine, List<SchemaText> texts, Permission permission, Collection<String> others) {
    var change = new SchemaChange(engine, SchemaBuilder.draw(texts));
    ReferenceRules.check(change.wanted);
    change.wanted.blueprint().tables().values().forEach(change::plan);
    List<String> unnamed =
        engine.tables().present().stream()
            .map(ReplicatedTable::name)
            .filter(table -> !Names.isInternal(table) && !others.contains(table))
            .filter(table -> !change.wanted.blueprint().tables().containsKey(table))
            .toList();
    switch (permission) {
      case ADDITIVE -> change.losses.refuseIfAny();
      case DESTRUCTIVE -> unnamed.forEach(change::planDrop);
    }
    var duplicates = new Duplicates(engine, change.there.tables().keySet());
    change.carryOut();
    if (!change.changed.isEmpty()) {
      change.alterations.finish();
    }
    duplicates.refuseNew();
    return new Outcome(
        List.copyOf(change.changed),
        permission == Permission.DESTRUCTIVE ? List.of() : unnamed,
        change.wanted.places(),
        Map.of(),
        List.of());
  }

  /// Makes one table what the cluster's schema says, whatever that takes away. If its key is
  /// another one, the rows under the old key are kept out of sight, as those of a dropped table.
  /// Its caller [finishes][Alterations#finish] once for all tables.
  ///
  /// @return whether anything has changed
  /// @throws SchemaRefused if it is not possible; what was done since must be undone
  static boolean follow(Engine engine, List<SchemaText> texts) {
    var change = new SchemaChange(engine, SchemaBuilder.draw(texts));
    change.beginsAnew = true;
    change.wanted.blueprint().tables().values().forEach(change::plan);
    change.carryOut();
    return !change.changed.isEmpty();
  }

  /// Drops a table, as [#follow].
  static void drop(Engine engine, String table) {
    var change = new SchemaChange(engine, SchemaBuilder.draw(List.of()));
    change.planDrop(table);
    change.carryOut();
  }

  /// Drops those indexes of a table that are there, as [#follow].
  static void dropIndexes(Engine engine, String table, Collection<String> indexes) {
    var change = new SchemaChange(engine, SchemaBuilder.draw(List.of()));
    ParsedSchema.Table there =
        ParsedSchema.of(change.connection, table::equals).tables().get(table);
    if (there != null && engine.tables().find(table) != null) {
      indexes.stream()
          .filter(there.indexes()::containsKey)
          .forEach(
              index ->
                  change.add(
                      table,
                      () -> change.alterations.changeIndex(table, "DROP INDEX " + Names.quoted(index))));
      change.carryOut();
    }
  }

  private void carryOut() {
    boolean mayBreak = engine.tables().haveUserTriggers();
    Map<String, String> broken = mayBreak ? Triggers.broken(connection) : Map.of();
    steps.forEach(this::run);
    if (mayBreak) {
      requireNoMoreBroken(broken);
    }
    if (!steps.isEmpty()) {
      alterations.reloadTables();
    }
  }

  private void run(Step step) {
    try {
      step.work().run();
    } catch (AlterationException e) {
      throw new SchemaRefused(Code.ROWS_DO_NOT_FIT, e.message(), place(step.table()));
    } catch (UniqueKeys.UnsupportedUniqueKeyException e) {
      throw new SchemaRefused(
          Code.UNIQUE_CONSTRAINT, String.valueOf(e.getMessage()), place(step.table()));
    } catch (SqliteException e) {
      if (e.isFatal() || e.isInterrupted()) {
        throw e;
      }
      throw new SchemaRefused(
          Code.ROWS_DO_NOT_FIT,
          "table '"
              + step.table()
              + "' cannot be changed: "
              + e.message().replace(Alterations.REBUILT, step.table())
              + "; change the rows, or the definition",
          place(step.table()),
          e.extendedCode());
    }
    changed.add(step.table());
  }

  private void requireNoMoreBroken(Map<String, String> before) {
    Triggers.broken(connection)
        .forEach(
            (table, problem) -> {
              if (!before.containsKey(table)) {
                throw new SchemaRefused(
                    Code.TRIGGER_BREAKS,
                    "triggers of table '"
                        + table
                        + "' would not work any more, and no write to it succeed ("
                        + problem
                        + "): drop them on this node, or make them anew so that they fit both",
                    place(table));
              }
            });
  }

  private @Nullable SourceLocation place(String table) {
    return wanted.places().get(table);
  }

  private void add(String table, Runnable work) {
    steps.add(new Step(table, work));
  }

  private void plan(ParsedSchema.Table table) {
    requireSpelling(table, "table", table.name(), there.tables().keySet());
    ParsedSchema.Table present = there.tables().get(table.name());
    if (beginsAnew && present != null && isSpelledOtherwise(table, present)) {
      planAnew(table);
      return;
    }
    if (present != null) {
      table
          .columns()
          .keySet()
          .forEach(column -> requireSpelling(table, "column", column, present.columns().keySet()));
    }
    ReplicatedTable replicated = engine.tables().find(table.name());
    if (present == null) {
      planCreation(table);
    } else if (replicated == null) {
      planAdoption(table, present);
    } else if (!present.hasKeyOf(table)) {
      planRekey(table, present, replicated);
      return;
    } else if (!planColumns(table, present, replicated)) {
      return;
    }
    planIndexes(table, present == null ? Map.of() : present.indexes());
  }

  /// What the new table has of the old one's columns comes back with its rows, if the key has the
  /// same length.
  private void planAnew(ParsedSchema.Table table) {
    planDrop(table.name());
    planCreation(table);
    planIndexes(table, Map.of());
  }

  private static boolean isSpelledOtherwise(ParsedSchema.Table table, ParsedSchema.Table present) {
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

  /// SQLite takes `a` and `A` for one name, but nodes tell each other names as they are written.
  private void requireSpelling(
      ParsedSchema.Table table, String what, String name, Set<String> there) {
    for (String other : there) {
      if (name.equalsIgnoreCase(other) && !there.contains(name)) {
        throw new SchemaRefused(
            Code.SPELLED_OTHERWISE,
            what
                + " '"
                + name
                + "' of the"
                + " schema is there as '"
                + other
                + "': nodes know it by that name; write"
                + " it so",
            place(table.name()));
      }
    }
  }

  private void planAdoption(ParsedSchema.Table table, ParsedSchema.Table present) {
    if (!present.hasShapeOf(table)) {
      throw new SchemaRefused(
          Code.TABLE_DIFFERS,
          "table '"
              + table.name()
              + "' exists, is not replicated, and is not the same: "
              + present.sql()
              + "; write the schema as the table is, or rename one of the two",
          place(table.name()));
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
    if (beginsAnew) {
      planAnew(table);
      return;
    }
    if (table.keys().size() == present.keys().size()) {
      String other = Names.quoted(table.name() + "_2");
      throw new SchemaRefused(
          Code.KEY_REPLACED,
          "won't replace the primary key of table '"
              + table.name()
              + "' ("
              + String.join(", ", present.keys())
              + ") or its "
              + "collation: peers name rows by the values of the key, and could not tell old "
              + "keys from new ones. Instead, leave this table as it was and add one of "
              + "another name with the new key; reload all nodes; on one of them, INSERT "
              + "INTO "
              + other
              + " SELECT … FROM "
              + Names.quoted(table.name())
              + "; then "
              + "remove this one from the files and reload with --allow-destructive",
          place(table.name()));
    }
    losses.key(table, present, place(table.name()));
    add(table.name(), () -> alterations.rekey(replicated, naming(table)));
    planIndexes(table, Map.of());
  }

  /// @return whether the table stays, so that its indexes are still there
  private boolean planColumns(
      ParsedSchema.Table table, ParsedSchema.Table present, ReplicatedTable replicated) {
    if (present.hasShapeOf(table)) {
      return true;
    }
    boolean isInEachRow = false;
    var added = new ArrayList<String>();
    for (Map.Entry<String, ParsedSchema.Column> column : table.columns().entrySet()) {
      if (!present.columns().containsKey(column.getKey())) {
        added.add(column.getValue().definition());
        isInEachRow |= column.getValue().isInEachRow();
      }
    }
    boolean loses = losses.columns(table, present, place(table.name()));
    boolean changes =
        !present.constraints().equals(table.constraints())
            || present.columns().entrySet().stream()
                .anyMatch(
                    column -> !column.getValue().equals(table.columns().get(column.getKey())));
    if (loses || changes || isInEachRow) {
      if (!beginsAnew) {
        add(table.name(), () -> requireValues(present, table));
      }
      add(table.name(), () -> alterations.rebuild(replicated, naming(table)));
      planIndexes(table, Map.of());
      return false;
    }
    add(
        table.name(),
        () -> {
          for (String definition : added) {
            connection.exec(
                "ALTER TABLE " + Names.quoted(table.name()) + " ADD COLUMN " + definition);
          }
          alterations.registerAddedColumns(replicated);
        });
    return true;
  }

  private void requireValues(ParsedSchema.Table before, ParsedSchema.Table after) {
    try {
      RequiredValues.check(connection, before, after);
    } catch (SchemaRefused refused) {
      throw refused.at(place(after.name()));
    }
  }

  private static Function<String, String> naming(ParsedSchema.Table table) {
    Span name = ((CreateTable) Sql.parse(table.sql())).name().span();
    return other ->
        table.sql().substring(0, name.start())
            + Names.quoted(other)
            + table.sql().substring(name.end());
  }

  /// Drops what the schema no longer has, and creates what is new or differs.
  private void planIndexes(ParsedSchema.Table table, Map<String, String> before) {
    for (Map.Entry<String, String> index : before.entrySet()) {
      if (!isSame(index.getValue(), table.indexes().get(index.getKey()))) {
        add(
            table.name(),
            () -> alterations.changeIndex(table.name(), "DROP INDEX " + Names.quoted(index.getKey())));
      }
    }
    for (Map.Entry<String, String> index : table.indexes().entrySet()) {
      if (!isSame(index.getValue(), before.get(index.getKey()))) {
        add(table.name(), () -> alterations.changeIndex(table.name(), index.getValue()));
      }
    }
  }

  /// An index is not built anew for spaces or comments.
  private static boolean isSame(String index, @Nullable String other) {
    return other != null && Sql.parse(index).sql().equals(Sql.parse(other).sql());
  }

  private void planDrop(String table) {
    ReplicatedTable replicated = Objects.requireNonNull(engine.tables().find(table));
    add(table, () -> alterations.drop(replicated));
  }
}
