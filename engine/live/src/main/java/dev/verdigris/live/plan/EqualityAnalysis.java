package dev.verdigris.live.plan;

import dev.verdigris.live.plan.Catalog.Affinity;
import dev.verdigris.live.plan.Qualifier.Qualified;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.BinaryOperator;
import dev.verdigris.sql.Node;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Select;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Knows of which values equal ones are the same.
///
/// SQLite groups what is equal and shows one of it. With a collation `a` and `A` may be equal, and
/// 1 equals 1.0, so that which one is shown depends on the order of the rows; then a group cannot
/// be looked at by itself.
///
/// Sources: sqlite.org/datatype3.html, sections 3, 4 and 7.
final class EqualityAnalysis {
  /// In which forms a value that is a number can come.
  enum Numbers {
    /// It is never a number.
    NONE,
    /// As an INTEGER if it is a whole number.
    WHOLE_AS_INTEGER,
    /// Always as a REAL.
    AS_REAL,
    /// Nobody knows.
    MIXED;

    private Numbers or(Numbers other) {
      return this == NONE || this == other ? other : other == NONE ? this : MIXED;
    }
  }

  private final Qualified query;

  EqualityAnalysis(Qualified query) {
    this.query = query;
  }

  /// Whether it is a column that has a value in every row of every join.
  boolean isNeverNull(Expression value) {
    Catalog.Column column = column(value);
    return column != null
        && column.notNull()
        && Terms.sources(value).stream().noneMatch(query.outer()::contains);
  }

  /// Whether values that are equal are the same.
  boolean isExact(Expression value) {
    return isBinary(value) && numbers(value) != Numbers.MIXED;
  }

  /// Whether values of any of these that are equal are the same.
  boolean areExact(List<Expression> values) {
    return values.stream().allMatch(this::isBinary) && numbers(values) != Numbers.MIXED;
  }

  /// The affinity that all of these columns have; null if they differ or are something else.
  @Nullable Affinity common(List<Expression> values) {
    Affinity first = affinity(values.getFirst());
    return values.stream().allMatch(value -> affinity(value) == first) ? first : null;
  }

  /// Whether it is a whole number if it is a number.
  boolean isInteger(Expression value) {
    return switch (value) {
      case Expression.Column column -> affinity(column) == Affinity.INTEGER;
      case Expression.Literal literal ->
          literal.kind() == Expression.Literal.Kind.INTEGER
              || literal.kind() == Expression.Literal.Kind.NULL;
      case Expression.Binary(var left, var operator, var right, _) ->
          switch (operator) {
            case PLUS, MINUS, TIMES, REMAINDER -> isInteger(left) && isInteger(right);
            case EQUAL,
                NOT_EQUAL,
                LESS,
                LESS_OR_EQUAL,
                GREATER,
                GREATER_OR_EQUAL,
                AND,
                OR,
                IS,
                IS_NOT ->
                true;
            default -> false;
          };
      case Expression.Unary(_, var operand, _) -> isInteger(operand);
      case Expression.Case choice -> results(choice).stream().allMatch(this::isInteger);
      case Expression.Call call ->
          switch (call.function().folded()) {
            case "count", "length", "instr", "unicode", "row_number", "rank" -> true;
            case "coalesce", "ifnull", "min", "max", "abs", "sum" ->
                call.arguments().stream().allMatch(this::isInteger);
            default -> false;
          };
      case Expression.Exists _, Expression.Between _, Expression.InList _ -> true;
      default -> false;
    };
  }

  /// The affinity that a column of a table has; null if this is something else.
  @Nullable Affinity affinity(Expression value) {
    Catalog.Column column = column(value);
    return column == null ? null : column.affinity();
  }

  private Catalog.@Nullable Column column(Expression value) {
    if (!(value instanceof Expression.Column column) || column.table() == null) {
      return null;
    }
    Catalog.Table table = query.tables().get(column.table().text());
    return table == null ? null : table.find(column.name().text());
  }

  /// Whether texts of the value are compared byte by byte.
  boolean isBinary(Expression value) {
    return switch (value) {
      case Expression.Column _ -> {
        Catalog.Column column = column(value);
        yield column != null && column.binary();
      }
      case Expression.Collate collate -> collate.collation().is("BINARY");
      case Expression.Cast cast -> isBinary(cast.operand());
      case Expression.Unary unary -> isBinary(unary.operand());
      default -> !hasCollation(value);
    };
  }

  private static boolean hasCollation(Node node) {
    var found = new boolean[1];
    node.walk(
        below -> {
          found[0] |=
              below instanceof Expression.Collate collate && !collate.collation().is("BINARY");
          return !found[0] && !(below instanceof Select);
        });
    return found[0];
  }

  private Numbers numbers(Expression value) {
    return switch (value) {
      case Expression.Column _ -> {
        Affinity affinity = affinity(value);
        yield affinity == null
            ? Numbers.MIXED
            : switch (affinity) {
              case TEXT -> Numbers.NONE;
              case INTEGER, NUMERIC -> Numbers.WHOLE_AS_INTEGER;
              case REAL -> Numbers.AS_REAL;
              case NONE -> Numbers.MIXED;
            };
      }
      case Expression.Literal literal ->
          switch (literal.kind()) {
            case NULL, TEXT, BLOB -> Numbers.NONE;
            case INTEGER -> Numbers.WHOLE_AS_INTEGER;
            case REAL -> Numbers.MIXED;
          };
      case Expression.Collate collate -> numbers(collate.left());
      case Expression.Cast cast ->
          switch (Affinity.of(cast.type())) {
            case TEXT -> Numbers.NONE;
            case INTEGER -> Numbers.WHOLE_AS_INTEGER;
            case REAL -> Numbers.AS_REAL;
            case NUMERIC, NONE -> Numbers.MIXED;
          };
      case Expression.Binary(_, var operator, _, _) -> numbers(operator);
      case Expression.Unary(var operator, var operand, _) ->
          switch (operator) {
            case NOT, BIT_NOT -> Numbers.WHOLE_AS_INTEGER;
            case PLUS -> numbers(operand);
            case MINUS -> Numbers.MIXED;
          };
      case Expression.Case choice -> numbers(results(choice));
      case Expression.Call call -> numbers(call);
      case Expression.Like _,
          Expression.Between _,
          Expression.InList _,
          Expression.InSelect _,
          Expression.InTable _,
          Expression.Exists _ ->
          Numbers.WHOLE_AS_INTEGER;
      case Expression.Subquery subquery -> {
        Select select = subquery.select();
        yield select.arms().isEmpty()
                && select.core() instanceof Select.Plain plain
                && plain.columns().getFirst() instanceof ResultColumn.Single single
            ? numbers(single.expression())
            : Numbers.MIXED;
      }
      case Expression.CurrentTime _, Expression.Parameter _, Expression.Row _, Expression.Raise _ ->
          Numbers.MIXED;
    };
  }

  private static Numbers numbers(BinaryOperator operator) {
    return switch (operator) {
      case CONCAT, JSON -> Numbers.NONE;
      case PLUS, MINUS, TIMES, DIVIDE, REMAINDER, JSON_VALUE -> Numbers.MIXED;
      case OR,
          AND,
          EQUAL,
          NOT_EQUAL,
          IS,
          IS_NOT,
          LESS,
          LESS_OR_EQUAL,
          GREATER,
          GREATER_OR_EQUAL,
          BIT_AND,
          BIT_OR,
          SHIFT_LEFT,
          SHIFT_RIGHT ->
          Numbers.WHOLE_AS_INTEGER;
    };
  }

  private Numbers numbers(Expression.Call call) {
    return switch (call.function().folded()) {
      case "lower",
          "upper",
          "trim",
          "ltrim",
          "rtrim",
          "substr",
          "substring",
          "replace",
          "hex",
          "quote",
          "typeof",
          "printf",
          "format",
          "char",
          "date",
          "time",
          "datetime",
          "strftime",
          "json",
          "json_array",
          "json_object",
          "json_type",
          "concat",
          "group_concat",
          "string_agg",
          "json_group_array",
          "json_group_object" ->
          Numbers.NONE;
      case "length",
          "instr",
          "unicode",
          "json_valid",
          "json_array_length",
          "octet_length",
          "count" ->
          Numbers.WHOLE_AS_INTEGER;
      case "coalesce", "ifnull" -> numbers(call.arguments());
      case "min", "max" -> numbers(call.arguments());
      case "nullif" -> numbers(call.arguments().getFirst());
      default -> Numbers.MIXED;
    };
  }

  private Numbers numbers(Collection<Expression> values) {
    return values.stream().map(this::numbers).reduce(Numbers.NONE, Numbers::or);
  }

  private static List<Expression> results(Expression.Case choice) {
    var results = new ArrayList<>(choice.whens().stream().map(Expression.When::result).toList());
    if (choice.otherwise() != null) {
      results.add(choice.otherwise());
    }
    return results;
  }
}
