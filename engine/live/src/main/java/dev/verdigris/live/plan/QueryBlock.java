package dev.verdigris.live.plan;

import dev.verdigris.sql.Expression;
import dev.verdigris.sql.From;
import dev.verdigris.sql.Join;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Source;
import dev.verdigris.sql.Span;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The `FROM` and `WHERE` clauses of a `SELECT`, which define the rows that its result is computed
/// from.
///
/// @param items the sources in join order; the first is never nullable
/// @param where the conditions that every row satisfies
record QueryBlock(List<FromItem> items, List<Expression> where) {
  /// Decomposes a `SELECT` that [Qualifier] has rewritten. A `FULL JOIN` yields two blocks, one per
  /// side, and matched rows appear in both.
  ///
  /// @throws NotIncrementalException if its rows cannot be traced to individual table rows
  static List<QueryBlock> of(Select.Plain plain, Map<String, Catalog.Table> tables) {
    if (plain.from() == null) {
      throw new NotIncrementalException("the query has no FROM clause");
    }
    From from = plain.from();
    List<Expression> where = Terms.conjuncts(plain.where());
    Join first = from.joins().isEmpty() ? null : from.joins().getFirst();
    if (first != null && first.kind() == Join.Kind.RIGHT) {
      return List.of(of(swapFirstJoin(from), where, tables));
    }
    if (first != null && first.kind() == Join.Kind.FULL && from.joins().size() == 1) {
      From left = from.withJoins(List.of(first.withKind(Join.Kind.LEFT)));
      return List.of(of(left, where, tables), of(swapFirstJoin(from), where, tables));
    }
    return List.of(of(from, where, tables));
  }

  /// Swaps the first two sources and joins them with `LEFT JOIN`.
  private static From swapFirstJoin(From from) {
    Join first = from.joins().getFirst();
    var joins = new ArrayList<>(from.joins());
    joins.set(0, new Join(Join.Kind.LEFT, from.first(), first.condition()));
    return new From(first.source(), joins, Span.SYNTHETIC);
  }

  private static QueryBlock of(
      From from, List<Expression> where, Map<String, Catalog.Table> tables) {
    var items = new ArrayList<FromItem>();
    items.add(item(from.first(), false, List.of(), tables));
    for (Join join : from.joins()) {
      if (join.kind() == Join.Kind.RIGHT || join.kind() == Join.Kind.FULL) {
        throw new NotIncrementalException("a RIGHT or FULL join follows another join");
      }
      List<Expression> on =
          join.condition() instanceof Join.On(var condition, _)
              ? Terms.conjuncts(condition)
              : List.of();
      items.add(item(join.source(), join.kind() == Join.Kind.LEFT, on, tables));
    }
    return new QueryBlock(items, where).simplifyOuterJoins();
  }

  private static FromItem item(
      Source source, boolean nullable, List<Expression> on, Map<String, Catalog.Table> tables) {
    String alias = String.valueOf(source.alias() == null ? null : source.alias().text());
    return switch (source) {
      case Source.Table _ -> {
        Catalog.Table table = tables.get(alias);
        if (table == null) {
          throw new IllegalStateException("unknown table alias: " + alias);
        }
        List<Expression> key =
            table.keys().stream().map(column -> Terms.column(alias, column)).toList();
        yield new FromItem(source, nullable, on, List.of(new TableOccurrence(table, key)), key);
      }
      case Source.Function _ ->
          new FromItem(source, nullable, on, List.of(), List.of(Terms.column(alias, "id")));
      case Source.Subselect(var select, _, _) -> subselect(select, alias, nullable, on, tables);
      case Source.Group _ ->
          throw new NotIncrementalException("the query has a parenthesized join");
    };
  }

  /// Converts a subquery that only filters and projects, exposing the keys of its tables as extra
  /// columns.
  private static FromItem subselect(
      Select select,
      String alias,
      boolean nullable,
      List<Expression> on,
      Map<String, Catalog.Table> tables) {
    if (!select.arms().isEmpty()
        || select.limit() != null
        || !(select.core() instanceof Select.Plain plain)
        || combinesRows(plain)
        || Terms.hasSubquery(plain.withFrom(null))) {
      throw new NotIncrementalException(
          "a subquery in FROM does more than filter and project rows");
    }
    List<QueryBlock> blocks = of(plain, tables);
    QueryBlock block = blocks.getFirst();
    if (blocks.size() > 1
        || block.items.stream()
            .anyMatch(item -> item.nullable() || item.on().stream().anyMatch(Terms::hasSubquery))) {
      throw new NotIncrementalException("a subquery in FROM has an outer join");
    }
    var columns = new ArrayList<>(plain.columns());
    var occurrences = new ArrayList<TableOccurrence>();
    var identity = new ArrayList<Expression>();
    for (FromItem item : block.items) {
      for (TableOccurrence inner : item.occurrences()) {
        occurrences.add(new TableOccurrence(inner.table(), expose(inner.key(), alias, columns)));
      }
      identity.addAll(item.isFunction() ? expose(item.identity(), alias, columns) : List.of());
    }
    occurrences.forEach(occurrence -> identity.addAll(occurrence.key()));
    var source =
        new Source.Subselect(new Select(block.select(columns, block.where)), Name.of(alias));
    return new FromItem(source, nullable, on, occurrences, identity);
  }

  private static List<Expression> expose(
      List<Expression> values, String alias, List<ResultColumn> columns) {
    var exposed = new ArrayList<Expression>();
    for (Expression value : values) {
      String name = "__vg_" + columns.size();
      columns.add(new ResultColumn.Single(value, Name.of(name)));
      exposed.add(Terms.column(alias, name));
    }
    return exposed;
  }

  /// Returns whether the query groups, aggregates or deduplicates the rows of its `FROM` clause, or
  /// uses a window function.
  static boolean combinesRows(Select.Plain plain) {
    return plain.distinct()
        || !plain.groupBy().isEmpty()
        || plain.having() != null
        || plain.columns().stream()
            .anyMatch(column ->
                Aggregates.containsAggregate(column) || Aggregates.containsWindow(column));
  }

  /// Converts each `LEFT JOIN` to an inner join if a condition rejects its NULL-extended rows
  /// anyway.
  private QueryBlock simplifyOuterJoins() {
    List<FromItem> current = items;
    while (true) {
      var required = new LinkedHashSet<String>();
      where.forEach(condition -> required.addAll(Terms.nullRejected(condition)));
      current.stream()
          .filter(item -> !item.nullable())
          .flatMap(item -> item.on().stream())
          .forEach(condition -> required.addAll(Terms.nullRejected(condition)));
      List<FromItem> next =
          current.stream()
              .map(item -> item.withNullable(item.nullable() && !required.contains(item.alias())))
              .toList();
      if (next.equals(current)) {
        return new QueryBlock(current, where);
      }
      current = next;
    }
  }

  QueryBlock withWhere(List<Expression> changed) {
    return new QueryBlock(items, changed);
  }

  @Nullable FromItem find(String alias) {
    return items.stream().filter(item -> item.alias().equals(alias)).findFirst().orElse(null);
  }

  Set<String> aliases() {
    var aliases = new LinkedHashSet<String>();
    items.forEach(item -> aliases.add(item.alias()));
    return aliases;
  }

  /// Returns the expressions that identify a row. Their order is independent of the join order, so
  /// that both blocks of a `FULL JOIN` agree.
  List<Expression> identity() {
    return items.stream()
        .sorted(Comparator.comparing(FromItem::alias))
        .flatMap(item -> item.identity().stream())
        .toList();
  }

  /// Reconstructs the `FROM` clause that these blocks were decomposed from.
  static From from(List<QueryBlock> blocks) {
    From from = blocks.getFirst().from();
    return blocks.size() == 1
        ? from
        : from.withJoins(List.of(from.joins().getFirst().withKind(Join.Kind.FULL)));
  }

  private From from() {
    var joins = new ArrayList<Join>();
    for (FromItem item : items.subList(1, items.size())) {
      Expression on = Terms.all(item.on());
      joins.add(
          new Join(
              item.nullable() ? Join.Kind.LEFT : Join.Kind.INNER,
              item.source(),
              on == null ? null : new Join.On(on)));
    }
    return new From(items.getFirst().source(), joins, Span.SYNTHETIC);
  }

  /// Builds a query over the rows of this block.
  ///
  /// @param conditions replace the `WHERE` conditions
  Select.Plain select(List<ResultColumn> columns, List<Expression> conditions) {
    return new Select.Plain(columns, from(), Terms.all(conditions));
  }
}
