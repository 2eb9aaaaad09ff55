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

/// The rows that a `SELECT` is made of: what its `FROM` joins, and which of that its `WHERE` keeps.
///
/// @param items in the order of their joins; the first is never nullable
/// @param where what must be true of each row
record Frame(List<Item> items, List<Expression> where) {
  /// Takes apart what [Qualifier] has written. A `FULL JOIN` gives two frames, one for the rows
  /// of each side; those with both are in both.
  ///
  /// @throws NotIncrementalException if its rows do not come from rows of tables one by one
  static List<Frame> of(Select.Plain plain, Map<String, Catalog.Table> tables) {
    if (plain.from() == null) {
      throw new NotIncrementalException("it has no FROM");
    }
    From from = plain.from();
    List<Expression> where = Terms.conjuncts(plain.where());
    Join first = from.joins().isEmpty() ? null : from.joins().getFirst();
    if (first != null && first.kind() == Join.Kind.RIGHT) {
      return List.of(of(turned(from), where, tables));
    }
    if (first != null && first.kind() == Join.Kind.FULL && from.joins().size() == 1) {
      From left = from.withJoins(List.of(first.withKind(Join.Kind.LEFT)));
      return List.of(of(left, where, tables), of(turned(from), where, tables));
    }
    return List.of(of(from, where, tables));
  }

  /// The second source first, and the first one joined to it with `LEFT JOIN`.
  private static From turned(From from) {
    Join first = from.joins().getFirst();
    var joins = new ArrayList<>(from.joins());
    joins.set(0, new Join(Join.Kind.LEFT, from.first(), first.condition()));
    return new From(first.source(), joins, Span.MADE);
  }

  private static Frame of(From from, List<Expression> where, Map<String, Catalog.Table> tables) {
    var items = new ArrayList<Item>();
    items.add(item(from.first(), false, List.of(), tables));
    for (Join join : from.joins()) {
      if (join.kind() == Join.Kind.RIGHT || join.kind() == Join.Kind.FULL) {
        throw new NotIncrementalException("it has a RIGHT or FULL join behind another join");
      }
      List<Expression> on =
          join.condition() instanceof Join.On(var condition, _)
              ? Terms.conjuncts(condition)
              : List.of();
      items.add(item(join.source(), join.kind() == Join.Kind.LEFT, on, tables));
    }
    return new Frame(items, where).strengthened();
  }

  private static Item item(
      Source source, boolean nullable, List<Expression> on, Map<String, Catalog.Table> tables) {
    String alias = String.valueOf(source.alias() == null ? null : source.alias().text());
    return switch (source) {
      case Source.Table _ -> {
        Catalog.Table table = tables.get(alias);
        if (table == null) {
          throw new IllegalStateException("no table is called " + alias);
        }
        List<Expression> key =
            table.keys().stream().map(column -> Terms.column(alias, column)).toList();
        yield new Item(source, nullable, on, List.of(new Occurrence(table, key)), key);
      }
      case Source.Function _ ->
          new Item(source, nullable, on, List.of(), List.of(Terms.column(alias, "id")));
      case Source.Subselect(var select, _, _) -> subselect(select, alias, nullable, on, tables);
      case Source.Group _ -> throw new NotIncrementalException("it has a join in parentheses");
    };
  }

  /// A query that only picks rows and columns shows the keys of its tables in more columns.
  private static Item subselect(
      Select select,
      String alias,
      boolean nullable,
      List<Expression> on,
      Map<String, Catalog.Table> tables) {
    if (!select.arms().isEmpty()
        || select.limit() != null
        || !(select.core() instanceof Select.Plain plain)
        || makesRows(plain)
        || Terms.hasSubquery(plain.withFrom(null))) {
      throw new NotIncrementalException("it selects from a query that does more than to pick rows");
    }
    List<Frame> frames = of(plain, tables);
    Frame frame = frames.getFirst();
    if (frames.size() > 1
        || frame.items.stream()
            .anyMatch(item -> item.nullable() || item.on().stream().anyMatch(Terms::hasSubquery))) {
      throw new NotIncrementalException("it selects from a query with an outer join");
    }
    var columns = new ArrayList<>(plain.columns());
    var occurrences = new ArrayList<Occurrence>();
    var identity = new ArrayList<Expression>();
    for (Item item : frame.items) {
      for (Occurrence inner : item.occurrences()) {
        occurrences.add(new Occurrence(inner.table(), shown(inner.key(), alias, columns)));
      }
      identity.addAll(item.isFunction() ? shown(item.identity(), alias, columns) : List.of());
    }
    occurrences.forEach(occurrence -> identity.addAll(occurrence.key()));
    var source =
        new Source.Subselect(new Select(frame.select(columns, frame.where)), Name.of(alias));
    return new Item(source, nullable, on, occurrences, identity);
  }

  private static List<Expression> shown(
      List<Expression> values, String alias, List<ResultColumn> columns) {
    var shown = new ArrayList<Expression>();
    for (Expression value : values) {
      String name = "__vg_" + columns.size();
      columns.add(new ResultColumn.Single(value, Name.of(name)));
      shown.add(Terms.column(alias, name));
    }
    return shown;
  }

  /// Whether its rows are something else than the rows of its `FROM`.
  static boolean makesRows(Select.Plain plain) {
    return plain.distinct()
        || !plain.groupBy().isEmpty()
        || plain.having() != null
        || plain.columns().stream()
            .anyMatch(column -> Aggregates.in(column) || Aggregates.windowIn(column));
  }

  /// With inner joins in the place of those `LEFT JOIN`s whose lonely rows are not kept anyway.
  private Frame strengthened() {
    List<Item> now = items;
    while (true) {
      var required = new LinkedHashSet<String>();
      where.forEach(condition -> required.addAll(Terms.required(condition)));
      now.stream()
          .filter(item -> !item.nullable())
          .flatMap(item -> item.on().stream())
          .forEach(condition -> required.addAll(Terms.required(condition)));
      List<Item> next =
          now.stream()
              .map(item -> item.with(item.nullable() && !required.contains(item.alias())))
              .toList();
      if (next.equals(now)) {
        return new Frame(now, where);
      }
      now = next;
    }
  }

  Frame withWhere(List<Expression> changed) {
    return new Frame(items, changed);
  }

  @Nullable Item find(String alias) {
    return items.stream().filter(item -> item.alias().equals(alias)).findFirst().orElse(null);
  }

  Set<String> aliases() {
    var aliases = new LinkedHashSet<String>();
    items.forEach(item -> aliases.add(item.alias()));
    return aliases;
  }

  /// What tells its rows apart. The order does not depend on that of the items, so that both
  /// frames of a `FULL JOIN` agree.
  List<Expression> identity() {
    return items.stream()
        .sorted(Comparator.comparing(Item::alias))
        .flatMap(item -> item.identity().stream())
        .toList();
  }

  /// The `FROM` of the query that was taken apart into these.
  static From from(List<Frame> frames) {
    From from = frames.getFirst().from();
    return frames.size() == 1
        ? from
        : from.withJoins(List.of(from.joins().getFirst().withKind(Join.Kind.FULL)));
  }

  private From from() {
    var joins = new ArrayList<Join>();
    for (Item item : items.subList(1, items.size())) {
      Expression on = Terms.all(item.on());
      joins.add(
          new Join(
              item.nullable() ? Join.Kind.LEFT : Join.Kind.INNER,
              item.source(),
              on == null ? null : new Join.On(on)));
    }
    return new From(items.getFirst().source(), joins, Span.MADE);
  }

  /// A query for its rows.
  ///
  /// @param conditions in the place of those of `WHERE`
  Select.Plain select(List<ResultColumn> columns, List<Expression> conditions) {
    return new Select.Plain(columns, from(), Terms.all(conditions));
  }
}
