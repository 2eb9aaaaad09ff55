package dev.verdigris.postgres.sql.translator;

import dev.verdigris.postgres.sql.command.PostgresCommand.TypeHint;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.Column;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Source;
import java.util.ArrayList;
import java.util.List;

/// A function call in `FROM`, separated from its trailing clauses: `WITH ORDINALITY AS t (a, b int)`.
public record FunctionCall(
    String name,
    List<Expression> arguments,
    boolean ordinality,
    List<Name> columns,
    List<TypeHint> types) {
  public static FunctionCall of(Source.Function function) {
    var arguments = new ArrayList<Expression>();
    var columns = new ArrayList<Name>();
    var types = new ArrayList<TypeHint>();
    boolean ordinality = false;
    for (Expression argument : function.arguments()) {
      String name = argument instanceof Expression.Call call ? call.function().folded() : "";
      switch (name) {
        case "with ordinality" -> ordinality = true;
        case "as" ->
            ((Expression.Call) argument)
                .arguments()
                .forEach(column -> {
                  Expression named =
                      column instanceof Expression.Cast cast ? cast.operand() : column;
                  columns.add(((Column) named).name());
                  types.add(
                      column instanceof Expression.Cast cast
                          ? Types.named(cast.type())
                          : TypeHint.UNKNOWN);
                });
        default -> arguments.add(argument);
      }
    }
    return new FunctionCall(function.name().folded(), arguments, ordinality, columns, types);
  }

  boolean isPlain() {
    return !ordinality && columns.isEmpty();
  }
}
