package dev.verdigris.postgres.sql.ddl;

import dev.verdigris.postgres.sql.command.PostgresCommand.Output;
import dev.verdigris.postgres.sql.pipeline.Pipeline;
import dev.verdigris.postgres.sql.translator.TranslationContext;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.parser.PostgresScript;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Expands `*` in the query of a new view. PostgreSQL does so once, whereas SQLite would also return
/// the columns that are added later.
final class ViewStars {
  private ViewStars() {}

  /// Returns the query with the columns listed in its text, or the same query if it has no `*`.
  ///
  /// @param names the names of its result columns; empty if they are unknown or ambiguous
  static Select expand(Select query, List<Name> names, TranslationContext context) {
    boolean hasOtherStar = false;
    var cores = new ArrayList<>(List.of(query.core()));
    query.arms().forEach(arm -> cores.add(arm.core()));
    String written = query.span().text();
    var text = new StringBuilder(written);
    for (Select.Core core : cores.reversed()) {
      if (core instanceof Select.Plain plain) {
        for (ResultColumn column : plain.columns().reversed()) {
          boolean isStar = !(column instanceof ResultColumn.Single);
          String list =
              isStar && column.span().text().endsWith("*")
                  ? columns(column, plain, query, context)
                  : null;
          hasOtherStar |= isStar && list == null;
          if (list != null) {
            int start = column.span().start() - query.span().start();
            text.replace(start, start + column.span().text().length(), ' ' + list + ' ');
          }
        }
      }
    }
    String expanded =
        hasOtherStar && !names.isEmpty() // such as a query in parentheses
            ? "SELECT %s FROM (%s) q"
                .formatted(names.stream().map(Name::sql).collect(Collectors.joining(", ")), written)
            : text.toString();
    if (expanded.equals(written)) {
      return query;
    }
    var script = new PostgresScript(expanded);
    script.usePostgresPrecedence(true);
    return (Select) script.command();
  }

  /// Returns null if the columns are unknown, or if names cannot tell them apart.
  private static @Nullable String columns(
      ResultColumn star, Select.Plain core, Select query, TranslationContext context) {
    Select alone =
        new Select(new Select.Plain(List.of(star), core.from(), null)).withWith(query.with());
    String qualifier = star instanceof ResultColumn.AllOf all ? all.table().sql() + '.' : "";
    var seen = new HashSet<String>();
    var list = new StringJoiner(", ");
    for (Output output : Pipeline.run(alone, true, context).outputs()) {
      String name = output.name();
      if (name == null || !seen.add(Name.folded(name))) {
        return null;
      }
      list.add(qualifier + QueryDefinitions.exactName(name).sql());
    }
    return list.toString();
  }
}
