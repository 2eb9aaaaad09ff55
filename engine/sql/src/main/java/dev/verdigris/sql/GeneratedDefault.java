package dev.verdigris.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// The default of a column whose unique values the database generates: PostgreSQL's `SERIAL`,
/// `IDENTITY` and `nextval('…')`. Nodes share no counter; each generates values with a SQL function
/// that all nodes provide. A single-column `INTEGER` primary key needs no such default.
public final class GeneratedDefault {
  /// `vg_key('table')`
  public static final String FUNCTION = "vg_key";

  private static final String NEXT = "nextval";

  /// A constraint name appended to a key column's definition to mark it as 32-bit. SQLite ignores
  /// it.
  private static final String SMALL = "__vg_32_bits";

  private static final Set<String> SMALL_TYPES =
      Set.of(
          "int",
          "integer",
          "int4",
          "int2",
          "smallint",
          "serial",
          "serial4",
          "serial2",
          "smallserial");

  private GeneratedDefault() {}

  public static Constraint.Default of(Name table) {
    return new Constraint.Default(
        new Expression.Call(Name.of(FUNCTION), List.of(Expression.Literal.text(table.text()))),
        Span.MADE);
  }

  /// Returns the default in PostgreSQL's form, `nextval()`.
  static Constraint.Default next(Span span) {
    return new Constraint.Default(new Expression.Call(Name.of(NEXT), List.of()), span);
  }

  /// Returns the definition of a single-column primary key whose omitted values are generated. The
  /// type becomes `INTEGER`, because nodes generate keys for that type.
  ///
  ///
  /// @param column the column with the type that the client declared
  /// @param constraints the constraints of the resulting column
  public static ColumnDefinition key(ColumnDefinition column, List<Constraint> constraints) {
    var all = new ArrayList<>(constraints);
    if (SMALL_TYPES.contains(column.type().toLowerCase(Locale.ROOT))) {
      all.add(new Constraint.Called(Name.of(SMALL), Span.MADE));
    }
    return new ColumnDefinition(column.name(), "INTEGER", all, column.span());
  }

  /// Returns whether the column is a generated key whose values clients expect to fit in 32 bits.
  public static boolean isSmall(ColumnDefinition column) {
    return !column.constraints().isEmpty()
        && column.constraints().getLast() instanceof Constraint.Called called
        && called.name().is(SMALL);
  }

  /// Returns whether the constraint is a generated default, in PostgreSQL's form or in Verdigris's.
  public static boolean is(Constraint constraint) {
    return constraint instanceof Constraint.Default(Expression.Call call, var _)
        && (call.function().is(NEXT) || call.function().is(FUNCTION));
  }
}
