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

/// Determines for which expressions values that compare equal are also identical.
///
/// SQLite groups equal values and returns one of them. Under a collation `a` may equal `A`, and 1
/// equals 1.0, so the returned value can depend on row order. Such a group cannot be evaluated on
/// its own.
///
/// Sources: sqlite.org/datatype3.html, sections 3, 4 and 7.
final class EqualityAnalysis {
  /// The storage classes in which an expression can return a number.
  enum NumericForm {
    /// The value is never a number.
    NONE,
    /// Integral values are always INTEGER.
    INTEGRAL_AS_INTEGER,
    /// Numbers are always REAL.
    AS_REAL,
    /// The storage class is unknown or varies.
    MIXED;

    private NumericForm or(NumericForm other) {
      return this == NONE || this == other ? other : other == NONE ? this : MIXED;
    }
  }

  private final Qualified query;

  EqualityAnalysis(Qualified query) {
    this.query = query;
  }

  /// Returns whether the expression is a `NOT NULL` column that no outer join can make NULL.
  boolean isNeverNull(Expression value) {
    Catalog.Column column = column(value);
    return column != null
        && column.notNull()
        && Terms.sources(value).stream().noneMatch(query.outer()::contains);
  }

  /// Returns whether equal values of the expression are always identical.
  boolean isExact(Expression value) {
    return isBinary(value) && numericForm(value) != NumericForm.MIXED;
  }

  /// Returns whether equal values of any of these expressions are always identical.
  boolean areExact(List<Expression> values) {
    return values.stream().allMatch(this::isBinary) && numericForm(values) != NumericForm.MIXED;
  }

  /// Returns the affinity that all of these columns share, or null if they differ or are not all
  /// columns.
  @Nullable Affinity commonAffinity(List<Expression> values) {
    Affinity first = affinity(values.getFirst());
    return values.stream().allMatch(value -> affinity(value) == first) ? first : null;
  }

  /// Returns whether the expression is an integer whenever it is a number.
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

  /// Returns the affinity of a table column, or null for any other expression.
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

  /// Returns whether text values of the expression are compared byte by byte.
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
    node.walk(child -> {
      found[0] |= child instanceof Expression.Collate collate && !collate.collation().is("BINARY");
      return !found[0] && !(child instanceof Select);
    });
    return found[0];
  }

  private NumericForm numericForm(Expression value) {
    return switch (value) {
      case Expression.Column _ -> {
        Affinity affinity = affinity(value);
        yield affinity == null
            ? NumericForm.MIXED
            : switch (affinity) {
              case TEXT -> NumericForm.NONE;
              case INTEGER, NUMERIC -> NumericForm.INTEGRAL_AS_INTEGER;
              case REAL -> NumericForm.AS_REAL;
              case NONE -> NumericForm.MIXED;
            };
      }
      case Expression.Literal literal ->
          switch (literal.kind()) {
            case NULL, TEXT, BLOB -> NumericForm.NONE;
            case INTEGER -> NumericForm.INTEGRAL_AS_INTEGER;
            case REAL -> NumericForm.MIXED;
          };
      case Expression.Collate collate -> numericForm(collate.left());
      case Expression.Cast cast ->
          switch (Affinity.of(cast.type())) {
            case TEXT -> NumericForm.NONE;
            case INTEGER -> NumericForm.INTEGRAL_AS_INTEGER;
            case REAL -> NumericForm.AS_REAL;
            case NUMERIC, NONE -> NumericForm.MIXED;
          };
      case Expression.Binary(_, var operator, _, _) -> numericForm(operator);
      case Expression.Unary(var operator, var operand, _) ->
          switch (operator) {
            case NOT, BIT_NOT -> NumericForm.INTEGRAL_AS_INTEGER;
            case PLUS -> numericForm(operand);
            case MINUS -> NumericForm.MIXED;
          };
      case Expression.Case choice -> numericForm(results(choice));
      case Expression.Call call -> numericForm(call);
      case Expression.Like _,
          Expression.Between _,
          Expression.InList _,
          Expression.InSelect _,
          Expression.InTable _,
          Expression.Exists _ ->
          NumericForm.INTEGRAL_AS_INTEGER;
      case Expression.Subquery subquery -> {
        Select select = subquery.select();
        yield select.arms().isEmpty()
                && select.core() instanceof Select.Plain plain
                && plain.columns().getFirst() instanceof ResultColumn.Single single
            ? numericForm(single.expression())
            : NumericForm.MIXED;
      }
      case Expression.CurrentTime _, Expression.Parameter _, Expression.Row _, Expression.Raise _ ->
          NumericForm.MIXED;
    };
  }

  private static NumericForm numericForm(BinaryOperator operator) {
    return switch (operator) {
      case CONCAT, JSON -> NumericForm.NONE;
      case PLUS, MINUS, TIMES, DIVIDE, REMAINDER, JSON_VALUE -> NumericForm.MIXED;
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
          NumericForm.INTEGRAL_AS_INTEGER;
    };
  }

  private NumericForm numericForm(Expression.Call call) {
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
          NumericForm.NONE;
      case "length",
          "instr",
          "unicode",
          "json_valid",
          "json_array_length",
          "octet_length",
          "count" ->
          NumericForm.INTEGRAL_AS_INTEGER;
      case "coalesce", "ifnull" -> numericForm(call.arguments());
      case "min", "max" -> numericForm(call.arguments());
      case "nullif" -> numericForm(call.arguments().getFirst());
      default -> NumericForm.MIXED;
    };
  }

  private NumericForm numericForm(Collection<Expression> values) {
    return values.stream().map(this::numericForm).reduce(NumericForm.NONE, NumericForm::or);
  }

  private static List<Expression> results(Expression.Case choice) {
    var results = new ArrayList<>(choice.whens().stream().map(Expression.When::result).toList());
    if (choice.otherwise() != null) {
      results.add(choice.otherwise());
    }
    return results;
  }
}
