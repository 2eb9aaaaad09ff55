package dev.verdigris.crr.tables;

import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.Constraint;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.NonDeterministicTerm;
import dev.verdigris.sql.Span;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The value of a column in rows where it was never written, because the row predates the column or
/// came from a peer that lacks it.
///
/// The value is not replicated, so every node must derive the same one. A non-deterministic default
/// such as `CURRENT_TIMESTAMP` therefore cannot be used. Without a usable default the value is NULL
/// or, in a `NOT NULL` column, the empty value of
/// the column's type, such as `''`, 0 or the nil UUID.
///
/// @param value the value as an SQL expression
/// @param isDefault whether it is the column's declared default, which SQLite fills in
///     automatically
public record ImplicitDefault(String value, boolean isDefault) {
  private static final String MARKER_PREFIX = Names.TABLE_PREFIX + "unwritten ";
  private static final ColumnDefinition UNCONSTRAINED_COLUMN =
      new ColumnDefinition(Name.of("nothing"), "", List.of(), Span.SYNTHETIC);

  /// Returns the implicit defaults of all columns of a table, by column name.
  public static Map<String, ImplicitDefault> of(EngineSql sql, String table) {
    var values = new HashMap<String, ImplicitDefault>();
    CreateTable create = sql.parseDefinitionOf(table);
    if (create != null) {
      for (ColumnDefinition column : create.columns()) {
        values.put(column.name().text(), create.strict() ? ofStrict(column) : of(column));
      }
    }
    return values;
  }

  /// Evaluates the value as a column with the given affinity would store it.
  public SqlValue read(EngineSql sql, Affinity affinity) {
    return affinity.stored(sql, sql.query("SELECT " + value).one(row -> SqlValues.read(row, 0)));
  }

  /// Makes an altered column keep its previous implicit default. If the new definition implies a
  /// different one, the previous value is recorded in a trailing constraint name, which SQLite
  /// ignores, such as `CONSTRAINT "__vg_unwritten 'a'"`.
  public static ColumnDefinition preserve(ColumnDefinition before, ColumnDefinition after) {
    String previousValue = of(before).value();
    ColumnDefinition plain = withoutMarker(after);
    boolean isForbiddenNull =
        previousValue.equals(of(UNCONSTRAINED_COLUMN).value())
            && plain.constraints().stream().anyMatch(Constraint.NotNull.class::isInstance);
    return isForbiddenNull || of(plain).value().equals(previousValue)
        ? plain
        : withValue(plain, previousValue);
  }

  /// Removes what [#preserve] has recorded.
  public static ColumnDefinition withoutMarker(ColumnDefinition column) {
    List<Constraint> constraints =
        column.constraints().stream().filter(constraint -> !isMarker(constraint)).toList();
    return new ColumnDefinition(column.name(), column.type(), constraints, column.span());
  }

  /// Records an implicit default in the definition of a column that has no such record.
  ///
  /// @param value the value as an SQL expression
  public static ColumnDefinition withValue(ColumnDefinition column, String value) {
    var marker = new Constraint.ConstraintName(Name.of(MARKER_PREFIX + value), Span.SYNTHETIC);
    return new ColumnDefinition(
        column.name(),
        column.type(),
        Stream.concat(column.constraints().stream(), Stream.of(marker)).toList(),
        column.span());
  }

  /// Returns whether the value is a string that is not the column's declared default.
  public boolean isFormattedEmptyValue() {
    return !isDefault && value.startsWith("'");
  }

  /// Returns whether the constraint is the marker added by [#preserve].
  public static boolean isMarker(Constraint constraint) {
    return constraint instanceof Constraint.ConstraintName called
        && called.name().text().startsWith(MARKER_PREFIX);
  }

  /// A value that was [preserved][#preserve] across a type change may not fit the new type.
  private static ImplicitDefault ofStrict(ColumnDefinition column) {
    if (column.constraints().stream().noneMatch(ImplicitDefault::isMarker)) {
      return of(column);
    }
    boolean notNull = column.constraints().stream().anyMatch(Constraint.NotNull.class::isInstance);
    return new ImplicitDefault(
        Storage.ofStrict(column.type(), notNull)
            .accepted(of(column).value(), ColumnFormat.emptyValue(column.type())),
        false);
  }

  /// Returns the implicit default of a column of a table that is not `STRICT`.
  public static ImplicitDefault of(ColumnDefinition column) {
    Expression value = Expression.Literal.NULL;
    boolean notNull = false;
    for (Constraint constraint : column.constraints()) {
      if (constraint instanceof Constraint.ConstraintName called && isMarker(called)) {
        return new ImplicitDefault(called.name().text().substring(MARKER_PREFIX.length()), false);
      }
      if (constraint instanceof Constraint.Default declared) {
        value = declared.value();
      }
      notNull |= constraint instanceof Constraint.NotNull;
    }
    if (!NonDeterministicTerm.in(value).isEmpty() || notNull && value.isNull()) {
      return new ImplicitDefault(notNull ? ColumnFormat.emptyValue(column.type()) : "NULL", false);
    }
    // `DEFAULT word` is a string literal, except for `true` and `false`.
    boolean isBareWord = value instanceof Expression.Column word && !isBooleanLiteral(word.name());
    return new ImplicitDefault(
        isBareWord
            ? Names.literal(((Expression.Column) value).name().text())
            : "(" + value.sql() + ")",
        true);
  }

  private static boolean isBooleanLiteral(Name word) {
    return word.quotes() == Name.Quotes.NONE && (word.is("true") || word.is("false"));
  }
}
