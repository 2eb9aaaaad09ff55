package dev.verdigris.postgres.sql.translator;

import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.Literal;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Select;
import java.util.Locale;

/// Derives the names that PostgreSQL gives to result columns without an alias.
///
/// Sources: `FigureColname` in PostgreSQL's `parse_target.c`.
public final class ResultNames {
  static final String NONE = "?column?";

  private ResultNames() {}

  /// @param isWeak whether the type name of an enclosing cast overrides this name
  private record DerivedName(String name, boolean isWeak) {
    static final DerivedName NOTHING = new DerivedName(NONE, true);

    static DerivedName strong(String name) {
      return new DerivedName(name, false);
    }
  }

  public static String of(ResultColumn.Single column) {
    return column.alias() != null ? column.alias().text() : of(column.expression()).name;
  }

  private static DerivedName of(Expression expression) {
    return switch (expression) {
      case Expression.Column column ->
          column.table() == null && (column.name().is("true") || column.name().is("false"))
              ? new DerivedName("bool", true)
              : DerivedName.strong(column.name().text());
      case Expression.CurrentTime now ->
          DerivedName.strong("current_" + now.part().name().toLowerCase(Locale.ROOT));
      case Expression.Call call -> of(call);
      case Expression.Cast cast -> ofCast(cast.operand(), cast.type());
      case Expression.Collate collate -> of(collate.left());
      case Expression.Case caseExpression -> {
        DerivedName otherwise =
            caseExpression.otherwise() == null
                ? DerivedName.NOTHING
                : of(caseExpression.otherwise());
        yield otherwise.isWeak ? new DerivedName("case", true) : otherwise;
      }
      case Expression.Exists _ -> DerivedName.strong("exists");
      case Expression.Row _ -> DerivedName.strong("row");
      case Expression.Subquery subquery -> ofFirst(subquery.select());
      case Literal _,
          Expression.Parameter _,
          Expression.Unary _,
          Expression.Binary _,
          Expression.Like _,
          Expression.Between _,
          Expression.InList _,
          Expression.InSelect _,
          Expression.InTable _,
          Expression.Raise _ ->
          DerivedName.NOTHING;
    };
  }

  private static DerivedName of(Expression.Call call) {
    String name = call.function().folded();
    return switch (name) {
      case "::" -> ofCast(call.arguments().getFirst(), text(call));
      case "[]" -> of(call.arguments().getFirst());
      case "." -> DerivedName.strong(text(call));
      case "array[]", "array()" -> DerivedName.strong("array");
      case "trim" -> DerivedName.strong("btrim");
      default -> Operators.isOperator(name) ? DerivedName.NOTHING : DerivedName.strong(name);
    };
  }

  private static String text(Expression.Call call) {
    return ((Literal) call.arguments().getLast()).text().replace("'", "");
  }

  private static DerivedName ofCast(Expression operand, String type) {
    DerivedName found = of(operand);
    return found.isWeak ? new DerivedName(Types.name(type.replace("[]", "")), true) : found;
  }

  private static DerivedName ofFirst(Select select) {
    return select.core() instanceof Select.Plain plain
            && plain.columns().getFirst() instanceof ResultColumn.Single single
        ? DerivedName.strong(of(single))
        : DerivedName.NOTHING;
  }
}
