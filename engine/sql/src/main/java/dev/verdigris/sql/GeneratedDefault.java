package dev.verdigris.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// The default of a column for which the database finds a value that no other row has: `SERIAL`,
/// `IDENTITY` and `nextval('…')` of PostgreSQL. Nodes do not count, they pick, and all know the
/// function that does. A key that is one `INTEGER` needs no such default.
public final class GeneratedDefault {
  /// `vg_key('table')`
  public static final String FUNCTION = "vg_key";

  private static final String NEXT = "nextval";

  /// The name at the end of a key's definition, which SQLite does not heed.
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

  /// As PostgreSQL's clients write it.
  static Constraint.Default next(Span span) {
    return new Constraint.Default(new Expression.Call(Name.of(NEXT), List.of()), span);
  }

  /// A column that is the only one of its table's key, and of which nodes pick the values that
  /// are left out: they do so where it is an `INTEGER`.
  ///
  /// @param column with the type that its client gave it
  /// @param constraints it has then
  public static ColumnDefinition key(ColumnDefinition column, List<Constraint> constraints) {
    var all = new ArrayList<>(constraints);
    if (SMALL_TYPES.contains(column.type().toLowerCase(Locale.ROOT))) {
      all.add(new Constraint.Called(Name.of(SMALL), Span.MADE));
    }
    return new ColumnDefinition(column.name(), "INTEGER", all, column.span());
  }

  /// Whether it is such a key, of whose values clients expect that they fit into 32 bits.
  public static boolean isSmall(ColumnDefinition column) {
    return !column.constraints().isEmpty()
        && column.constraints().getLast() instanceof Constraint.Called called
        && called.name().is(SMALL);
  }

  /// Whether it is one, of PostgreSQL or of ours.
  public static boolean is(Constraint constraint) {
    return constraint instanceof Constraint.Default(Expression.Call call, var _)
        && (call.function().is(NEXT) || call.function().is(FUNCTION));
  }
}
