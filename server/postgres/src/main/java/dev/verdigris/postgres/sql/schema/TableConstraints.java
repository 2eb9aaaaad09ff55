package dev.verdigris.postgres.sql.schema;

import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.Constraint;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.GeneratedDefault;
import dev.verdigris.sql.HiddenKey;
import dev.verdigris.sql.Name;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.function.Predicate;

/// Lists the constraints of a table, whether they are declared with a column or after the columns.
public final class TableConstraints {
  private TableConstraints() {}

  /// @param name the declared name, or else the one that PostgreSQL would choose
  /// @param columns the constrained columns; for a `CHECK`, those that it reads
  public record Entry(String name, List<Name> columns, Constraint constraint) {
    public Entry {
      columns = List.copyOf(columns);
    }
  }

  /// Returns the primary key, unique, foreign key and `CHECK` constraints, in declaration order.
  public static List<Entry> of(CreateTable stored) {
    CreateTable table = HiddenKey.preferDeclaredKey(stored);
    var entries = new ArrayList<Entry>();
    table
        .columns()
        .forEach(column -> add(table, column.constraints(), List.of(column.name()), entries));
    add(table, table.constraints(), List.of(), entries);
    return entries;
  }

  /// Returns the columns of the primary key; none if the table has no primary key.
  public static List<Name> primaryKey(CreateTable table) {
    return of(table).stream()
        .filter(entry -> entry.constraint() instanceof Constraint.PrimaryKey)
        .flatMap(entry -> entry.columns().stream())
        .toList();
  }

  private static void add(
      CreateTable table, List<Constraint> constraints, List<Name> column, List<Entry> entries) {
    for (int i = 0; i < constraints.size(); i++) {
      Constraint constraint = constraints.get(i);
      String suffix =
          switch (constraint) {
            case Constraint.PrimaryKey _ -> "pkey";
            case Constraint.Unique _ -> "key";
            case Constraint.ForeignKey _ -> "fkey";
            case Constraint.Check _ -> "check";
            default -> "";
          };
      if (suffix.isEmpty()) {
        continue;
      }
      List<Name> columns =
          !column.isEmpty() && !(constraint instanceof Constraint.Check)
              ? column
              : constraint instanceof Constraint.ForeignKey key
                  ? key.columns()
                  : columnsIn(table, constraint);
      boolean namesColumns =
          !(constraint instanceof Constraint.PrimaryKey)
              && !(constraint instanceof Constraint.Check && columns.size() > 1);
      String name =
          i > 0
                  && constraints.get(i - 1) instanceof Constraint.ConstraintName declared
                  && !GeneratedDefault.isMarker(declared)
              ? text(declared.name())
              : freeName(
                  table.name(),
                  namesColumns ? columns.stream().map(TableConstraints::text).toList() : List.of(),
                  suffix,
                  candidate -> entries.stream().anyMatch(entry -> entry.name().equals(candidate)));
      entries.add(new Entry(name, columns, constraint));
    }
  }

  private static List<Name> columnsIn(CreateTable table, Constraint constraint) {
    return constraint.findAll(Expression.Column.class).stream()
        .map(reference -> table.column(reference.name()))
        .filter(Objects::nonNull)
        .map(ColumnDefinition::name)
        .distinct()
        .toList();
  }

  /// Returns PostgreSQL's name for an unnamed constraint or index, such as `guest_email_key1`.
  public static String freeName(
      Name table, List<String> columns, String suffix, Predicate<String> isTaken) {
    var name = new StringJoiner("_").add(UserTypes.unqualified(text(table)));
    columns.forEach(name::add);
    String base = name.add(suffix).toString();
    String candidate = base;
    for (int number = 1; isTaken.test(candidate); number++) {
      candidate = base + number;
    }
    return candidate;
  }

  /// Returns a name as PostgreSQL stores it: in lowercase, unless it is quoted.
  public static String text(Name name) {
    return name.quotes() == Name.Quotes.NONE ? name.folded() : name.text();
  }
}
