package dev.verdigris.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The default of a column whose unique values the database generates: PostgreSQL's `SERIAL`,
/// `IDENTITY` and `nextval('…')`. Nodes share no counter; each generates values with a SQL function
/// that all nodes provide. A single-column `INTEGER` primary key needs no such default.
public final class GeneratedDefault {
  /// `vg_key('table')`
  public static final String FUNCTION = "vg_key";

  /// The smallest 32-bit key that nodes generate. Smaller ones are left to imported rows.
  public static final long INT32_KEY_MIN = 1L << 27;

  private static final String NEXTVAL = "nextval";

  /// A constraint name appended to a key column's definition to mark it as 32-bit. SQLite ignores
  /// it.
  private static final String INT32_MARKER = "__vg_32_bits";

  private static final String MARKER_PREFIX = "__vg_";

  /// Marks a 32-bit key that is announced as `int4`, so its values must never exceed that type.
  public static final Constraint INT4_MARKER = marker("int4");

  /// How the client declared that a column's values are generated.
  public enum Kind {
    /// `SERIAL` or `DEFAULT nextval(…)`.
    SERIAL,
    IDENTITY_ALWAYS,
    IDENTITY_BY_DEFAULT,
    /// A plain `integer` key, whose omitted values are generated as in SQLite.
    NONE;

    /// Returns the constraint name that records this kind at the end of a column's definition.
    public Constraint marker() {
      return GeneratedDefault.marker(name().toLowerCase(Locale.ROOT));
    }
  }

  private static final Set<String> INT32_TYPES =
      Set.of(
          "pg_int2",
          "pg_int4",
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
    if (column.type().startsWith("pg_int")) {
      all.add(INT4_MARKER);
    }
    if (INT32_TYPES.contains(column.type().toLowerCase(Locale.ROOT))) {
      all.add(new Constraint.ConstraintName(Name.of(INT32_MARKER), Span.SYNTHETIC));
    }
    return new ColumnDefinition(column.name(), "INTEGER", all, column.span());
  }

  /// Returns whether the column is a generated key whose values clients expect to fit in 32 bits.
  public static boolean isInt32Key(ColumnDefinition column) {
    return column.constraints().stream()
        .anyMatch(each ->
            each instanceof Constraint.ConstraintName marker && marker.name().is(INT32_MARKER));
  }

  /// Returns whether the constraint is a generated default, in PostgreSQL's form or in Verdigris's.
  public static boolean is(Constraint constraint) {
    return constraint instanceof Constraint.Default(Expression.Call call, var _)
        && (call.function().is(NEXTVAL) || call.function().is(FUNCTION));
  }

  private static Constraint marker(String name) {
    return new Constraint.ConstraintName(Name.of(MARKER_PREFIX + name), Span.SYNTHETIC);
  }

  /// Returns whether this is one of the constraint names that end a generated column's definition.
  public static boolean isMarker(Constraint constraint) {
    return constraint instanceof Constraint.ConstraintName marker
        && marker.name().text().startsWith(MARKER_PREFIX);
  }

  /// Returns whether the column is a generated key that is announced as `int4`.
  public static boolean isInt4Key(ColumnDefinition column) {
    return column.constraints().contains(INT4_MARKER);
  }

  /// Returns null unless the column was declared in the `postgres` dialect and is generated.
  public static @Nullable Kind kind(ColumnDefinition column) {
    return Stream.of(Kind.values())
        .filter(kind -> column.constraints().contains(kind.marker()))
        .findFirst()
        .orElse(null);
  }

  /// Returns the column with another record of how its values are generated.
  ///
  /// @param kind null to remove the record
  public static ColumnDefinition withKind(ColumnDefinition column, @Nullable Kind kind) {
    var constraints = new ArrayList<>(column.constraints());
    Stream.of(Kind.values()).map(Kind::marker).forEach(constraints::remove);
    if (kind != null) {
      constraints.add(constraints.size() - (isInt32Key(column) ? 1 : 0), kind.marker());
    }
    return new ColumnDefinition(column.name(), column.type(), constraints, column.span());
  }

  /// Returns a generated key with another integer type.
  public static ColumnDefinition retypeKey(ColumnDefinition key, String type) {
    Constraint int32 = new Constraint.ConstraintName(Name.of(INT32_MARKER), Span.SYNTHETIC);
    return key(
        new ColumnDefinition(key.name(), type, List.of(), key.span()),
        key.constraints().stream()
            .filter(each -> !each.equals(INT4_MARKER) && !each.equals(int32))
            .toList());
  }
}
