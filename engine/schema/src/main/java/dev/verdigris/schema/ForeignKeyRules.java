package dev.verdigris.schema;

import dev.verdigris.crr.references.References;
import dev.verdigris.crr.tables.Affinity;
import dev.verdigris.schema.SchemaException.Code;
import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.Constraint;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Span;
import dev.verdigris.sql.parser.Sql;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Validates and rewrites foreign keys. For nodes to detect missing parents, a foreign key must
/// reference the whole primary key of a replicated table through columns of the same affinity.
final class ForeignKeyRules {
  private ForeignKeyRules() {}

  /// Looks up a table case-insensitively, and returns null if there is none.
  @FunctionalInterface
  interface TableLookup {
    ParsedSchema.@Nullable Table find(Name name);
  }

  /// A foreign key declaration with its child columns.
  private record ForeignKey(List<Name> columns, Constraint.ForeignKey reference) {}

  /// Validates all foreign keys of a schema.
  ///
  /// @throws SchemaException if one is not supported
  static void check(SchemaBuilder.Result schema) {
    ParsedSchema parsedSchema = schema.schema();
    TableLookup parents =
        name ->
            parsedSchema.tables().values().stream()
                .filter(table -> name.is(table.name()))
                .findFirst()
                .orElse(null);
    for (ParsedSchema.Table table : parsedSchema.tables().values()) {
      CreateTable child = parsed(table);
      var columns = new HashSet<List<String>>();
      for (ForeignKey declaration : foreignKeys(child)) {
        String problem = problem(child, declaration, parents);
        if (problem == null
            && !columns.add(declaration.columns().stream().map(Name::text).sorted().toList())) {
          problem = "has two foreign keys on the same columns; remove one of them";
        }
        if (problem != null) {
          throw unsupported(table.name(), problem).at(schema.locations().get(table.name()));
        }
      }
    }
  }

  /// Validates the foreign keys whose parent tables exist.
  ///
  /// @throws SchemaException if one is not supported
  static void checkExistingParents(ParsedSchema.Table table, TableLookup parents) {
    CreateTable child = parsed(table);
    for (ForeignKey declaration : foreignKeys(child)) {
      String problem =
          parents.find(declaration.reference().table()) == null
              ? null
              : problem(child, declaration, parents);
      if (problem != null) {
        throw unsupported(table.name(), problem);
      }
    }
  }

  private static SchemaException unsupported(String table, String problem) {
    return new SchemaException(Code.FOREIGN_KEY, "table '" + table + "' " + problem);
  }

  /// Returns the tables that a table references.
  static List<Name> parents(CreateTable table) {
    return foreignKeys(table).stream().map(declaration -> declaration.reference().table()).toList();
  }

  /// Returns the tables that a schema element references.
  static List<Name> parents(SchemaElement element) {
    String definition = element.definition();
    if (definition == null || !element.mayHaveForeignKey()) {
      return List.of();
    }
    return switch (element.kind()) {
      case TABLE -> parents((CreateTable) Sql.parse(definition));
      case COLUMN -> parents((CreateTable) Sql.parse("CREATE TABLE t(" + definition + ")"));
      case INDEX -> List.of();
    };
  }

  private static CreateTable parsed(ParsedSchema.Table table) {
    return (CreateTable) Sql.parse(table.sql());
  }

  private static List<ForeignKey> foreignKeys(CreateTable table) {
    var all = new ArrayList<ForeignKey>();
    for (ColumnDefinition column : table.columns()) {
      for (Constraint constraint : column.constraints()) {
        if (constraint instanceof Constraint.ForeignKey reference) {
          all.add(new ForeignKey(List.of(column.name()), reference));
        }
      }
    }
    for (Constraint constraint : table.constraints()) {
      if (constraint instanceof Constraint.ForeignKey reference) {
        all.add(new ForeignKey(reference.columns(), reference));
      }
    }
    return all;
  }

  /// Returns why a foreign key is not supported, or null if it is.
  private static @Nullable String problem(
      CreateTable child, ForeignKey declaration, TableLookup parents) {
    Name name = declaration.reference().table();
    ParsedSchema.Table parent = parents.find(name);
    if (parent == null) {
      return "references table '"
          + name.text()
          + "', which the schema does not define; define that table, or remove the foreign key";
    }
    List<Name> primaryKey = primaryKey(parent);
    List<Name> keys =
        declaration.reference().keys().isEmpty() ? primaryKey : declaration.reference().keys();
    boolean isRowKey = isKey(keys, parent.keys().stream().map(Name::of).toList());
    if (primaryKey.isEmpty() && !isRowKey) {
      return "references table '"
          + parent.name()
          + "', which has no primary key; add one with ALTER TABLE … ADD PRIMARY KEY first";
    }
    if (!isRowKey && !isKey(keys, primaryKey) || keys.size() != declaration.columns().size()) {
      return "references columns of table '"
          + parent.name()
          + "' other than its whole primary key, which is how replication identifies rows;"
          + " reference ("
          + String.join(", ", primaryKey.stream().map(Name::text).toList())
          + ")";
    }
    if (keys.size() > References.COLUMNS_MAX) {
      return "references a key of "
          + keys.size()
          + " columns, but the limit is "
          + References.COLUMNS_MAX
          + "; remove the foreign key";
    }
    CreateTable parentTable = parsed(parent);
    for (int i = 0; i < keys.size(); i++) {
      ColumnDefinition column = column(child, declaration.columns().get(i));
      ColumnDefinition key = column(parentTable, keys.get(i));
      if (column.constraints().stream().anyMatch(Constraint.Generated.class::isInstance)) {
        return "has a foreign key on the generated column '"
            + column.name().text()
            + "'; use an ordinary column";
      }
      if (Affinity.of(column.type(), child.strict())
          != Affinity.of(key.type(), parentTable.strict())) {
        return "has a foreign key from column '"
            + column.name().text()
            + "' to '"
            + key.name().text()
            + "' of table '"
            + parent.name()
            + "', which has a different type; declare the column as "
            + (key.type().isEmpty() ? "BLOB" : key.type().replaceFirst("^pg_(?=int|float)", ""));
      }
    }
    return null;
  }

  /// Returns the key that a foreign key without a column list references. A hidden key is not one.
  private static List<Name> primaryKey(ParsedSchema.Table parent) {
    return DeclaredKeys.hasHiddenKey(parent)
        ? DeclaredKeys.of(parent)
        : parent.keys().stream().map(Name::of).toList();
  }

  private static boolean isKey(List<Name> columns, List<Name> key) {
    return columns.size() == key.size()
        && key.stream().allMatch(part -> columns.stream().anyMatch(part::is));
  }

  private static ColumnDefinition column(CreateTable table, Name name) {
    return table.columns().stream()
        .filter(column -> column.name().is(name))
        .findFirst()
        .orElseThrow(); // SQLite has already validated the column names
  }

  /// Returns a column definition without its foreign key.
  static String withoutForeignKeys(String definition) {
    return definition.contains("REFERENCES")
        ? withSupportedForeignKeys(
                (CreateTable) Sql.parse("CREATE TABLE t(" + definition + ")"), _ -> null)
            .columns()
            .getFirst()
            .sql()
        : definition;
  }

  /// Returns a table's constraints and options without foreign keys and constraint names.
  static List<String> withoutForeignKeys(List<String> constraints) {
    return constraints.stream()
        .filter(declaration ->
            !declaration.startsWith("FOREIGN KEY")
                && !declaration.contains("DEFERRABLE")
                && !declaration.startsWith("CONSTRAINT"))
        .toList();
  }

  /// Returns the table without the foreign keys that are not supported. Those that reference a
  /// declared key list its columns, because SQLite would otherwise use the hidden key.
  static CreateTable withSupportedForeignKeys(CreateTable table, TableLookup parents) {
    Function<List<Name>, Predicate<Constraint.ForeignKey>> keeps =
        columns -> reference -> problem(table, new ForeignKey(columns, reference), parents) == null;
    return new CreateTable(
        table.temporary(),
        table.ifNotExists(),
        table.schema(),
        table.name(),
        table.columns().stream()
            .map(column ->
                new ColumnDefinition(
                    column.name(),
                    column.type(),
                    withoutForeignKeys(
                        listDeclaredKeys(column.constraints(), parents),
                        keeps.apply(List.of(column.name()))),
                    column.span()))
            .toList(),
        withoutForeignKeys(
            listDeclaredKeys(table.constraints(), parents),
            reference -> keeps.apply(reference.columns()).test(reference)),
        table.withoutRowid(),
        table.strict(),
        table.select(),
        Span.SYNTHETIC);
  }

  private static List<Constraint> listDeclaredKeys(
      List<Constraint> constraints, TableLookup parents) {
    var listed = new ArrayList<>(constraints);
    listed.replaceAll(constraint -> {
      if (constraint instanceof Constraint.ForeignKey reference && reference.keys().isEmpty()) {
        ParsedSchema.Table parent = parents.find(reference.table());
        if (parent != null && DeclaredKeys.hasHiddenKey(parent)) {
          return new Constraint.ForeignKey(
              reference.columns(),
              reference.table(),
              DeclaredKeys.of(parent),
              reference.rules(),
              reference.span());
        }
      }
      return constraint;
    });
    return listed;
  }

  /// Removing a foreign key also removes the name in front of it and the `DEFERRABLE` clause after
  /// it.
  private static List<Constraint> withoutForeignKeys(
      List<Constraint> constraints, Predicate<Constraint.ForeignKey> keeps) {
    var remaining = new ArrayList<Constraint>();
    boolean isRemoved = false;
    for (Constraint constraint : constraints) {
      if (constraint instanceof Constraint.ForeignKey reference) {
        isRemoved = !keeps.test(reference);
        if (isRemoved
            && !remaining.isEmpty()
            && remaining.getLast() instanceof Constraint.ConstraintName) {
          remaining.removeLast();
        }
      } else if (!(constraint instanceof Constraint.Deferrable)) {
        isRemoved = false;
      }
      if (!isRemoved) {
        remaining.add(constraint);
      }
    }
    return remaining;
  }
}
