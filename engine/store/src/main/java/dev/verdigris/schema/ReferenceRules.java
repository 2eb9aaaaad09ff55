package dev.verdigris.schema;

import dev.verdigris.crr.references.References;
import dev.verdigris.crr.tables.Affinity;
import dev.verdigris.schema.SchemaRefused.Code;
import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.Constraint;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Span;
import dev.verdigris.sql.Sql;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// What a foreign key must be like, so that nodes can tell whose parent is gone: it refers to the
/// whole primary key of a replicated table, by columns that keep values as the key does.
final class ReferenceRules {
  private ReferenceRules() {}

  /// Finds a table as SQL does; gives null if there is none.
  @FunctionalInterface
  interface Parents {
    ParsedSchema.@Nullable Table named(Name name);
  }

  /// What a table says of its columns and of another table.
  private record Said(List<Name> columns, Constraint.Reference reference) {}

  /// @throws SchemaRefused if a table refers to something that it cannot refer to
  static void check(SchemaBuilder.Drawn schema) {
    ParsedSchema blueprint = schema.blueprint();
    Parents parents =
        name ->
            blueprint.tables().values().stream()
                .filter(table -> name.is(table.name()))
                .findFirst()
                .orElse(null);
    for (ParsedSchema.Table table : blueprint.tables().values()) {
      CreateTable child = parsed(table);
      var columns = new HashSet<List<String>>();
      for (Said said : said(child)) {
        String problem = problem(child, said, parents);
        if (problem == null
            && !columns.add(said.columns().stream().map(Name::text).sorted().toList())) {
          problem = "refers twice by the same columns: remove one of the two REFERENCES";
        }
        if (problem != null) {
          throw refused(table.name(), problem).at(schema.places().get(table.name()));
        }
      }
    }
  }

  /// @throws SchemaRefused if a table refers to another that is there, and cannot
  static void checkKnown(ParsedSchema.Table table, Parents parents) {
    CreateTable child = parsed(table);
    for (Said said : said(child)) {
      String problem =
          parents.named(said.reference().table()) == null ? null : problem(child, said, parents);
      if (problem != null) {
        throw refused(table.name(), problem);
      }
    }
  }

  private static SchemaRefused refused(String table, String problem) {
    return new SchemaRefused(Code.FOREIGN_KEY, "table '" + table + "' " + problem);
  }

  /// The tables to which one refers.
  static List<Name> parents(CreateTable table) {
    return said(table).stream().map(said -> said.reference().table()).toList();
  }

  /// The tables to which a piece of a table refers.
  static List<Name> parents(SchemaElement part) {
    String definition = part.definition();
    if (definition == null || !definition.contains("REFERENCES")) {
      return List.of();
    }
    return switch (part.kind()) {
      case TABLE -> parents((CreateTable) Sql.parse(definition));
      case COLUMN -> parents((CreateTable) Sql.parse("CREATE TABLE t(" + definition + ")"));
      case INDEX -> List.of();
    };
  }

  /// A piece of a table that says otherwise what it refers to.
  static SchemaElement changed(SchemaElement part, UnaryOperator<Constraint.Reference> change) {
    boolean isColumn = part.kind() == SchemaElement.Kind.COLUMN;
    var before =
        (CreateTable)
            Sql.parse(
                isColumn
                    ? "CREATE TABLE t(" + part.definition() + ")"
                    : Objects.requireNonNull(part.definition()));
    UnaryOperator<List<Constraint>> all =
        constraints ->
            constraints.stream()
                .map(
                    constraint ->
                        constraint instanceof Constraint.Reference reference
                            ? change.apply(reference)
                            : constraint)
                .toList();
    var after =
        new CreateTable(
            before.temporary(),
            before.ifNotExists(),
            before.schema(),
            before.name(),
            before.columns().stream()
                .map(
                    column ->
                        new ColumnDefinition(
                            column.name(),
                            column.type(),
                            all.apply(column.constraints()),
                            column.span()))
                .toList(),
            all.apply(before.constraints()),
            before.withoutRowid(),
            before.strict(),
            before.select(),
            Span.MADE);
    return new SchemaElement(
        part.table(),
        part.kind(),
        part.name(),
        part.position(),
        isColumn ? after.columns().getFirst().sql() : after.sql());
  }

  private static CreateTable parsed(ParsedSchema.Table table) {
    return (CreateTable) Sql.parse(table.sql());
  }

  private static List<Said> said(CreateTable table) {
    var all = new ArrayList<Said>();
    for (ColumnDefinition column : table.columns()) {
      for (Constraint constraint : column.constraints()) {
        if (constraint instanceof Constraint.Reference reference) {
          all.add(new Said(List.of(column.name()), reference));
        }
      }
    }
    for (Constraint constraint : table.constraints()) {
      if (constraint instanceof Constraint.Reference reference) {
        all.add(new Said(reference.columns(), reference));
      }
    }
    return all;
  }

  /// @return null if there is none
  private static @Nullable String problem(CreateTable child, Said said, Parents parents) {
    Name name = said.reference().table();
    ParsedSchema.Table parent = parents.named(name);
    if (parent == null) {
      return "refers to table '"
          + name.text()
          + "', which the schema does not define: define"
          + " it too, or remove REFERENCES";
    }
    List<Name> keys =
        said.reference().keys().isEmpty()
            ? parent.keys().stream().map(Name::of).toList()
            : said.reference().keys();
    if (!isKey(keys, parent) || keys.size() != said.columns().size()) {
      return "refers to other columns of table '"
          + parent.name()
          + "' than its whole primary"
          + " key, by which alone nodes know rows: refer to ("
          + String.join(", ", parent.keys())
          + ")";
    }
    if (keys.size() > References.COLUMNS_MAX) {
      return "refers to a key of "
          + keys.size()
          + " columns, and "
          + References.COLUMNS_MAX
          + " is the most: remove REFERENCES";
    }
    CreateTable parentTable = parsed(parent);
    for (int i = 0; i < keys.size(); i++) {
      ColumnDefinition column = column(child, said.columns().get(i));
      ColumnDefinition key = column(parentTable, keys.get(i));
      if (column.constraints().stream().anyMatch(Constraint.Generated.class::isInstance)) {
        return "refers by column '"
            + column.name().text()
            + "', which is generated: refer"
            + " by a plain one";
      }
      if (Affinity.of(column.type(), child.strict())
          != Affinity.of(key.type(), parentTable.strict())) {
        return "refers by column '"
            + column.name().text()
            + "' to '"
            + key.name().text()
            + "' of table '"
            + parent.name()
            + "', which is of another type: give it"
            + " the type "
            + (key.type().isEmpty() ? "BLOB" : key.type());
      }
    }
    return null;
  }

  private static boolean isKey(List<Name> columns, ParsedSchema.Table parent) {
    return columns.size() == parent.keys().size()
        && parent.keys().stream()
            .allMatch(key -> columns.stream().anyMatch(column -> column.is(key)));
  }

  private static ColumnDefinition column(CreateTable table, Name name) {
    return table.columns().stream()
        .filter(column -> column.name().is(name))
        .findFirst()
        .orElseThrow(); // SQLite has accepted the table
  }

  /// A column's definition without what it refers to.
  static String without(String definition) {
    return definition.contains("REFERENCES")
        ? keepable((CreateTable) Sql.parse("CREATE TABLE t(" + definition + ")"), _ -> null)
            .columns()
            .getFirst()
            .sql()
        : definition;
  }

  /// A table's constraints and options without those that refer to something, and without names.
  static List<String> without(List<String> constraints) {
    return constraints.stream()
        .filter(
            said ->
                !said.startsWith("FOREIGN KEY")
                    && !said.contains("DEFERRABLE")
                    && !said.startsWith("CONSTRAINT"))
        .toList();
  }

  /// The same table without the references that cannot be kept.
  static CreateTable keepable(CreateTable table, Parents parents) {
    Function<List<Name>, Predicate<Constraint.Reference>> keeps =
        columns -> reference -> problem(table, new Said(columns, reference), parents) == null;
    return new CreateTable(
        table.temporary(),
        table.ifNotExists(),
        table.schema(),
        table.name(),
        table.columns().stream()
            .map(
                column ->
                    new ColumnDefinition(
                        column.name(),
                        column.type(),
                        without(column.constraints(), keeps.apply(List.of(column.name()))),
                        column.span()))
            .toList(),
        without(table.constraints(), reference -> keeps.apply(reference.columns()).test(reference)),
        table.withoutRowid(),
        table.strict(),
        table.select(),
        Span.MADE);
  }

  /// With a reference goes its name before it and its `DEFERRABLE` behind it.
  private static List<Constraint> without(
      List<Constraint> constraints, Predicate<Constraint.Reference> keeps) {
    var left = new ArrayList<Constraint>();
    boolean isGone = false;
    for (Constraint constraint : constraints) {
      if (constraint instanceof Constraint.Reference reference) {
        isGone = !keeps.test(reference);
        if (isGone && !left.isEmpty() && left.getLast() instanceof Constraint.Called) {
          left.removeLast();
        }
      } else if (!(constraint instanceof Constraint.Deferrable)) {
        isGone = false;
      }
      if (!isGone) {
        left.add(constraint);
      }
    }
    return left;
  }
}
