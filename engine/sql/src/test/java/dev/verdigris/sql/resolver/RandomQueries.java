package dev.verdigris.sql.resolver;

import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.BinaryOperator;
import dev.verdigris.sql.Expression.Literal;
import dev.verdigris.sql.From;
import dev.verdigris.sql.Join;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.OrderTerm;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Source;
import dev.verdigris.sql.Span;
import dev.verdigris.sql.With;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/// Generates queries that are valid in SQLite if their names resolve. The same few names serve as
/// tables, aliases and columns.
final class RandomQueries {
  private static final List<String> TABLES =
      List.of("users", "orgs", "ids", "kv", "checked", "adults", "a", "b", "json_each");
  private static final List<String> ALIASES = List.of("a", "b", "users", "orgs", "id", "name");
  private static final List<String> COLUMNS =
      List.of("id", "name", "age", "org_id", "k", "a", "b", "rowid", "column1", "called");

  private final Random random;

  RandomQueries(Random random) {
    this.random = random;
  }

  Select select(int depth) {
    boolean compound = depth > 0 && oneIn(8);
    int width = compound ? 1 : 0;
    Select.Plain plain = plain(depth, width);
    List<Select.Arm> arms =
        compound
            ? List.of(
                new Select.Arm(Select.SetOperator.UNION_ALL, plain(depth, width), Span.SYNTHETIC))
            : List.of();
    With with = depth > 0 && oneIn(4) ? with(depth - 1) : null;
    List<OrderTerm> orderBy =
        arms.isEmpty() && oneIn(4) ? List.of(new OrderTerm(expression(depth - 1))) : List.of();
    return new Select(
        with,
        plain,
        arms,
        orderBy,
        oneIn(8) ? new Select.Limit(Literal.integer(1), null) : null,
        Span.SYNTHETIC);
  }

  private With with(int depth) {
    var tables = new ArrayList<With.Table>();
    for (String name : oneIn(2) ? List.of("a") : List.of("a", "b")) {
      tables.add(
          new With.Table(
              Name.of(name),
              oneIn(4) ? List.of(Name.of("k")) : List.of(),
              With.Materialized.DEFAULT,
              select(depth),
              Span.SYNTHETIC));
    }
    return new With(oneIn(2), tables, Span.SYNTHETIC);
  }

  /// @param width the number of result columns; 0 for any
  private Select.Plain plain(int depth, int width) {
    var columns = new ArrayList<ResultColumn>();
    for (int i = width == 0 ? 1 + random.nextInt(2) : width; i > 0; i--) {
      columns.add(
          width == 0 && oneIn(4)
              ? star()
              : new ResultColumn.Single(expression(depth - 1), alias()));
    }
    var joins = new ArrayList<Join>();
    while (oneIn(3)) {
      joins.add(join(depth));
    }
    return new Select.Plain(
        false,
        columns,
        new From(source(depth), joins, Span.SYNTHETIC),
        oneIn(2) ? expression(depth - 1) : null,
        oneIn(8) ? List.of(expression(0)) : List.of(),
        null,
        List.of(),
        Span.SYNTHETIC);
  }

  private ResultColumn star() {
    return oneIn(2)
        ? new ResultColumn.All(Span.SYNTHETIC)
        : new ResultColumn.AllOf(any(ALIASES), Span.SYNTHETIC);
  }

  private Join join(int depth) {
    Join.Kind kind = List.of(Join.Kind.values()).get(random.nextInt(5));
    boolean natural = oneIn(6);
    Join.Condition condition =
        natural || oneIn(3)
            ? null
            : oneIn(2)
                ? new Join.On(expression(depth - 1))
                : new Join.Using(List.of(Name.of("id")), Span.SYNTHETIC);
    return new Join(kind, natural, source(depth), condition, Span.SYNTHETIC);
  }

  private Source source(int depth) {
    if (depth > 0 && oneIn(4)) {
      return new Source.Subselect(select(depth - 1), alias());
    }
    if (depth > 0 && oneIn(8)) {
      var from = new From(source(depth - 1), List.of(join(depth - 1)), Span.SYNTHETIC);
      return new Source.Group(from, alias(), Span.SYNTHETIC);
    }
    return new Source.Table(oneIn(8) ? Name.of("main") : null, any(TABLES), alias());
  }

  private Expression expression(int depth) {
    return switch (random.nextInt(depth <= 0 ? 5 : 9)) {
      case 0 -> Literal.integer(1);
      case 1 -> new Expression.Column(null, any(ALIASES), any(COLUMNS));
      case 5 ->
          new Expression.Binary(expression(depth - 1), BinaryOperator.EQUAL, expression(depth - 1));
      case 6 -> new Expression.Exists(select(depth - 1));
      case 7 -> new Expression.Subquery(new Select(plain(depth - 1, 1)));
      case 8 -> new Expression.InSelect(expression(0), false, new Select(plain(depth - 1, 1)));
      default -> new Expression.Column(null, null, any(COLUMNS));
    };
  }

  private @Nullable Name alias() {
    return oneIn(2) ? any(ALIASES) : null;
  }

  private Name any(List<String> names) {
    return Name.of(names.get(random.nextInt(names.size())));
  }

  private boolean oneIn(int n) {
    return random.nextInt(n) == 0;
  }
}
