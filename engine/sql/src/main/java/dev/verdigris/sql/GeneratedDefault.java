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

  private static final String NEXTVAL = "nextval";

  /// A constraint name appended to a key column's definition to mark it as 32-bit. SQLite ignores
  /// it.
  private static final String INT32_MARKER = "__vg_32_bits";

  private static final Set<String> INT32_TYPES =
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
        Span.SYNTHETIC);
  }

  /// Returns the default in PostgreSQL's form, `nextval()`.
  public static Constraint.Default nextval(Span span) {
    return new Constraint.Default(new Expression.Call(Name.of(NEXTVAL), List.of()), span);
  }

  /// Returns the definition of a single-column primary key whose omitted values are generated. The
  /// type becomes `INTEGER`, because nodes generate keys for that type.
  ///
  /// @param column the column with the type that the client declared
  /// @param constraints the constraints of the resulting column
  public static ColumnDefinition key(ColumnDefinition column, List<Constraint> constraints) {
    var all = new ArrayList<>(constraints);
    if (INT32_TYPES.contains(column.type().toLowerCase(Locale.ROOT))) {
      all.add(new Constraint.ConstraintName(Name.of(INT32_MARKER), Span.SYNTHETIC));
    }
    return new ColumnDefinition(column.name(), "INTEGER", all, column.span());
  }

  /// Returns whether the column is a generated key whose values clients expect to fit in 32 bits.
  public static boolean isInt32Key(ColumnDefinition column) {
    return !column.constraints().isEmpty()
        && column.constraints().getLast() instanceof Constraint.ConstraintName marker
        && marker.name().is(INT32_MARKER);
  }

  /// Returns whether the constraint is a generated default, in PostgreSQL's form or in Verdigris's.
  public static boolean is(Constraint constraint) {
    return constraint instanceof Constraint.Default(Expression.Call call, var _)
        && (call.function().is(NEXTVAL) || call.function().is(FUNCTION));
  }
}
