package dev.verdigris.postgres.catalog;

import dev.verdigris.postgres.catalog.SchemaReader.Item;
import dev.verdigris.postgres.catalog.SchemaReader.Table;
import dev.verdigris.postgres.catalog.TableDefinition.Check;
import dev.verdigris.postgres.catalog.TableDefinition.Reference;
import dev.verdigris.sql.Command.CreateIndex;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Name;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.SqlNames;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Reads the indexes and constraints of tables. Unnamed constraints, and the indexes that back
/// constraints, get the names that PostgreSQL would generate.
final class KeyReader {
  private final Connection source;
  private final Staging staging;
  private final Oids oids;
  private final Map<String, String> definitions = new HashMap<>();
  private final Set<String> relationNames = new HashSet<>();

  KeyReader(Connection source, Staging staging, Oids oids, List<Item> items) {
    this.source = source;
    this.staging = staging;
    this.oids = oids;
    for (Item item : items) {
      relationNames.add(item.name());
      if (item.type().equals("index") && item.sql() != null) {
        definitions.put(item.name(), item.sql());
      }
    }
  }

  void read(Table table, Map<String, Table> tables) {
    TableDefinition definition = table.definition();
    var names = new HashSet<String>();
    indexes(table, definition, names);
    for (Check check : definition.checks) {
      check(table, check, names);
    }
    references(table, definition, tables, names);
  }

  private record Index(String name, boolean unique, String origin) {}

  private void indexes(Table table, TableDefinition definition, Set<String> constraints) {
    var indexes = new ArrayList<Index>();
    boolean keyHasIndex = table.primaryKey().isEmpty() || !definition.declaredKey.isEmpty();
    try (Statement rows =
        source.cached(
            "SELECT name, \"unique\", origin"
                + " FROM pragma_index_list(?1, 'main') ORDER BY origin = 'pk' DESC, name")) {
      rows.bindText(1, table.name());
      while (rows.step()) {
        var index =
            new Index(
                String.valueOf(rows.columnText(0)),
                rows.columnLong(1) != 0,
                String.valueOf(rows.columnText(2)));
        keyHasIndex |= index.origin().equals("pk");
        if (!SqlNames.isInternal(index.name())) {
          indexes.add(index);
        }
      }
    }
    if (!keyHasIndex) { // an INTEGER PRIMARY KEY has no separate index
      String name =
          uniqueName(
              definition.primaryKeyName(), table.objectName().derived("", "pkey"), relationNames);
      var columns = new IndexColumns(table);
      table.primaryKey().forEach(column -> columns.add(column, false));
      add(table, name, true, columns, "pk", null);
      constraints.add(name);
    }
    for (Index index : indexes) {
      index(table, index, definition, constraints);
    }
  }

  private void index(
      Table table, Index index, TableDefinition definition, Set<String> constraints) {
    String sql = definitions.get(index.name());
    CreateIndex parsed =
        sql != null && TableDefinition.parsed(sql) instanceof CreateIndex created ? created : null;
    var columns = new IndexColumns(table);
    try (Statement rows =
        source.cached(
            "SELECT name, \"desc\""
                + " FROM pragma_index_xinfo(?1, 'main') WHERE key ORDER BY seqno")) {
      rows.bindText(1, index.name());
      for (int i = 0; rows.step(); i++) {
        String column = rows.columnText(0);
        if (column != null) {
          columns.add(Name.of(column).folded(), rows.columnLong(1) != 0);
        } else {
          columns.addExpression(
              parsed == null ? Expression.Literal.NULL : parsed.columns().get(i).expression(),
              rows.columnLong(1) != 0);
        }
      }
    }
    boolean isDeclaredKey =
        index.origin().equals("u") && columns.folded().equals(definition.declaredKey);
    String origin = isDeclaredKey ? "pk" : index.origin();
    String name =
        switch (origin) {
          case "pk" ->
              uniqueName(
                  definition.primaryKeyName(),
                  table.objectName().derived("", "pkey"),
                  relationNames);
          case "u" ->
              uniqueName(
                  definition.keyName(columns.folded()),
                  table.objectName().derived(String.join("_", columns.names()), "key"),
                  relationNames);
          default -> index.name();
        };
    if (!index.origin().equals("c")) {
      constraints.add(name);
    }
    add(table, name, index.unique(), columns, origin, parsed == null ? null : parsed.where());
  }

  /// @param origin `pk`, `u` or `c`, as in SQLite's `index_list` pragma

  private void add(
      Table table,
      String name,
      boolean unique,
      IndexColumns columns,
      String origin,
      @Nullable Expression predicate) {
    long oid = oids.assign("relation", name);
    Function<Style, String> condition =
        style -> predicate == null ? "" : new ExpressionPrinter(table, style).condition(predicate);
    String definition =
        Style.all(style ->
            "CREATE %sINDEX %s ON %s USING btree (%s)%s"
                .formatted(
                    unique ? "UNIQUE " : "",
                    Identifiers.quoted(name),
                    (style.isPretty() ? style : Style.QUALIFIED).name(table.objectName()),
                    columns.definition(style),
                    predicate == null ? "" : " WHERE " + condition.apply(style)));
    staging.add(
        "key",
        oid,
        table.oid(),
        name,
        unique,
        origin.equals("pk"),
        Staging.array(columns.numbers()),
        Staging.array(columns.sorted()),
        Staging.array(columns.options()),
        columns.expressions(),
        predicate == null ? null : Style.all(condition),
        definition);
    columns.addParts(oid, staging);
    if (!origin.equals("c")) {
      staging.add(
          "constraint_",
          oids.assign("constraint", table.name() + ' ' + name),
          table.oid(),
          name,
          origin.equals("pk") ? "p" : "u",
          Staging.array(columns.numbers()),
          oid,
          null,
          Style.all(_ ->
              (origin.equals("pk") ? "PRIMARY KEY (" : "UNIQUE (")
                  + columns.plainDefinition()
                  + ')'));
    }
  }

  private void check(Table table, Check check, Set<String> names) {
    Function<Style, String> condition =
        style -> new ExpressionPrinter(table, style).condition(check.expression());
    List<SchemaReader.Column> columns =
        check.columns().stream()
            .map(table.columns()::get)
            .filter(Objects::nonNull)
            .toList(); // `true` parses as a column but is not one
    String name =
        uniqueName(
            check.name(),
            table
                .objectName()
                .derived(columns.size() == 1 ? columns.getFirst().name() : "", "check"),
            names);
    staging.add(
        "constraint_",
        oids.assign("constraint", table.name() + ' ' + name),
        table.oid(),
        name,
        "c",
        Staging.array(columns.stream().map(SchemaReader.Column::number).sorted().toList()),
        null,
        Style.all(condition),
        Style.all(style -> "CHECK (" + condition.apply(style) + ')'));
  }

  private record ForeignKey(
      String table, List<String> columns, List<String> keys, String onUpdate, String onDelete) {}

  private void references(
      Table table, TableDefinition definition, Map<String, Table> tables, Set<String> names) {
    var found = new ArrayList<ForeignKey>();
    try (Statement rows =
        source.cached(
            "SELECT seq, \"table\", \"from\", \"to\", on_update,"
                + " on_delete FROM pragma_foreign_key_list(?1, 'main') ORDER BY id DESC, seq")) {
      rows.bindText(1, table.name());
      while (rows.step()) {
        if (rows.columnLong(0) == 0) {
          found.add(
              new ForeignKey(
                  String.valueOf(rows.columnText(1)),
                  new ArrayList<>(),
                  new ArrayList<>(),
                  String.valueOf(rows.columnText(4)),
                  String.valueOf(rows.columnText(5))));
        }
        found.getLast().columns().add(Name.of(String.valueOf(rows.columnText(2))).folded());
        String key = rows.columnText(3);
        if (key != null) {
          found.getLast().keys().add(Name.of(key).folded());
        }
      }
    }
    for (ForeignKey foreign : found) {
      Table target = tables.get(Name.of(foreign.table()).folded());
      if (target != null) { // SQLite allows a reference to a missing table
        reference(
            table,
            foreign,
            target,
            definition.references.getOrDefault(foreign.columns(), Reference.PLAIN),
            names);
      }
    }
  }

  private void reference(
      Table table, ForeignKey foreign, Table target, Reference parsed, Set<String> names) {
    var columns = new IndexColumns(table);
    foreign.columns().forEach(column -> columns.add(column, false));
    String name =
        uniqueName(
            parsed.name(),
            table.objectName().derived(String.join("_", columns.names()), "fkey"),
            names);
    List<String> keys = foreign.keys().isEmpty() ? target.primaryKey() : foreign.keys();
    var targetColumns = new IndexColumns(target);
    keys.forEach(column -> targetColumns.add(column, false));
    String definition =
        Style.all(style ->
            "FOREIGN KEY ("
                + columns.plainDefinition()
                + ") REFERENCES "
                + style.name(target.objectName())
                + '('
                + targetColumns.plainDefinition()
                + ')'
                + rule(" ON UPDATE ", foreign.onUpdate())
                + rule(" ON DELETE ", foreign.onDelete())
                + (parsed.deferrable() ? " DEFERRABLE" : "")
                + (parsed.deferred() ? " INITIALLY DEFERRED" : ""));
    long oid = oids.assign("constraint", table.name() + ' ' + name);
    staging.add(
        "constraint_",
        oid,
        table.oid(),
        name,
        "f",
        Staging.array(columns.numbers()),
        null,
        null,
        definition);
    staging.add(
        "reference",
        oid,
        target.oid(),
        Staging.array(targetColumns.numbers()),
        Staging.array(targetColumns.sorted()),
        actionCode(foreign.onUpdate()),
        actionCode(foreign.onDelete()),
        parsed.deferrable(),
        parsed.deferred());
  }

  private static String rule(String words, String rule) {
    return rule.equals("NO ACTION") ? "" : words + rule;
  }

  /// Returns the action code used in `pg_constraint.confupdtype`.
  private static String actionCode(String rule) {
    return switch (rule) {
      case "CASCADE" -> "c";
      case "RESTRICT" -> "r";
      case "SET NULL" -> "n";
      case "SET DEFAULT" -> "d";
      default -> "a"; // no action
    };
  }

  /// @param declared null if the constraint is unnamed
  private static String uniqueName(@Nullable String declared, String generated, Set<String> taken) {
    String name = declared == null ? generated : declared;
    for (int i = 1; !taken.add(name); i++) {
      name = (declared == null ? generated : declared) + i;
    }
    return name;
  }
}
