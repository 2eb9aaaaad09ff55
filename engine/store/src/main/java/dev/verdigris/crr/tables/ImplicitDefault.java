package dev.verdigris.crr.tables;

import dev.verdigris.model.SqlValue;
import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.Constraint;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.NonDeterministicTerm;
import dev.verdigris.sql.Span;
import dev.verdigris.sql.Sql;
import dev.verdigris.sqlite.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/// What a column shows in rows where nobody has written it, since they were there before it or
/// came from a peer without it: the same on all nodes, though none tells the others. So a default
/// that is another each time, as `CURRENT_TIMESTAMP`, cannot be it. Without a default that can, it
/// is NULL, or the empty value of the column's type where that is forbidden: `''`, 0 or `x''`.
///
/// @param value as SQL
/// @param isDefault whether SQLite puts it there by itself
public record ImplicitDefault(String value, boolean isDefault) {
  private static final String KEPT = Names.TABLE_PREFIX + "unwritten ";
  private static final ColumnDefinition NOTHING =
      new ColumnDefinition(Name.of("nothing"), "", List.of(), Span.MADE);

  /// By column, of all that a table has.
  public static Map<String, ImplicitDefault> of(EngineSql sql, String table) {
    Statement row = sql.get("SELECT sql FROM sqlite_schema WHERE type = 'table' AND name = ?1");
    row.bindText(1, table);
    var values = new HashMap<String, ImplicitDefault>();
    if (row.step()
        && Sql.parse(Objects.requireNonNull(row.columnText(0))) instanceof CreateTable create) {
      create.columns().forEach(column -> values.put(column.name().text(), of(column)));
    }
    row.reset();
    return values;
  }

  /// The value itself, as a column holds it that stores values so.
  public SqlValue read(EngineSql sql, Affinity affinity) {
    Statement row = sql.get("SELECT " + value);
    row.step();
    try {
      return affinity.stored(sql, SqlValues.read(row, 0));
    } finally {
      row.reset();
    }
  }

  /// Has a changed column show what it showed where nobody has written it. If its definition does
  /// not say so, it ends with a name that SQLite does not heed, as
  /// `CONSTRAINT "__vg_unwritten 'a'"`.
  public static ColumnDefinition keep(ColumnDefinition before, ColumnDefinition after) {
    String shown = of(before).value();
    List<Constraint> constraints =
        after.constraints().stream().filter(constraint -> !isKept(constraint)).toList();
    var plain = new ColumnDefinition(after.name(), after.type(), constraints, after.span());
    boolean isForbidden =
        shown.equals(of(NOTHING).value())
            && constraints.stream().anyMatch(Constraint.NotNull.class::isInstance);
    return isForbidden || of(plain).value().equals(shown)
        ? plain
        : new ColumnDefinition(
            after.name(),
            after.type(),
            Stream.concat(
                    constraints.stream(),
                    Stream.of(new Constraint.Called(Name.of(KEPT + shown), Span.MADE)))
                .toList(),
            after.span());
  }

  /// Whether it is the name by which a column [keeps][#keep] what it shows.
  public static boolean isKept(Constraint constraint) {
    return constraint instanceof Constraint.Called called && called.name().text().startsWith(KEPT);
  }

  private static ImplicitDefault of(ColumnDefinition column) {
    Expression value = Expression.Literal.NULL;
    boolean notNull = false;
    for (Constraint constraint : column.constraints()) {
      if (constraint instanceof Constraint.Called called && isKept(called)) {
        return new ImplicitDefault(called.name().text().substring(KEPT.length()), false);
      }
      if (constraint instanceof Constraint.Default byDefault) {
        value = byDefault.value();
      }
      notNull |= constraint instanceof Constraint.NotNull;
    }
    if (!NonDeterministicTerm.in(value).isEmpty() || notNull && value.isNull()) {
      return new ImplicitDefault(notNull ? "CAST('' AS " + column.type() + ")" : "NULL", false);
    }
    // `DEFAULT word` is a text, but for `true` and `false`.
    boolean isWord = value instanceof Expression.Column word && !isTruth(word.name());
    return new ImplicitDefault(
        isWord ? Names.literal(((Expression.Column) value).name().text()) : "(" + value.sql() + ")",
        true);
  }

  private static boolean isTruth(Name word) {
    return word.quotes() == Name.Quotes.NONE && (word.is("true") || word.is("false"));
  }
}
