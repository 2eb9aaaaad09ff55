package dev.verdigris.sql;

import dev.verdigris.sql.Expression.BinaryOperator;
import dev.verdigris.sql.Expression.Literal;
import dev.verdigris.sql.Expression.UnaryOperator;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Generates queries that use every kind of query node, whether or not they are semantically valid.
final class RandomTrees {
  private static final List<String> NAMES =
      List.of(
          "id", "name", "age", "order", "a b", "left", "window", "x\"y", "Über", "replace", "rowid",
          "1st", "a$b");

  private final Random random;

  RandomTrees(Random random) {
    this.random = random;
  }

  Select select(int depth) {
    Select.Core core = core(depth);
    List<Select.Arm> arms =
        some(
            depth,
            4,
            () ->
                new Select.Arm(any(Select.SetOperator.values()), core(depth - 1), Span.SYNTHETIC));
    Select.Core last = arms.isEmpty() ? core : arms.getLast().core();
    boolean ordered = last instanceof Select.Plain;
    return new Select(
        oneIn(6) && depth > 0 ? with(depth - 1) : null,
        core,
        arms,
        ordered ? some(depth, 3, () -> term(depth - 1)) : List.of(),
        ordered && oneIn(4) ? limit(depth - 1) : null,
        Span.SYNTHETIC);
  }

  Expression expression(int depth) {
    if (depth <= 0) {
      return leaf();
    }
    int below = depth - 1;
    return switch (random.nextInt(18)) {
      case 0, 1, 2, 3, 4 ->
          new Expression.Binary(expression(below), any(BinaryOperator.values()), expression(below));
      case 5, 6 -> new Expression.Unary(any(UnaryOperator.values()), expression(below));
      case 7 ->
          new Expression.Like(
              expression(below),
              oneIn(2),
              any(Expression.Like.Matcher.values()),
              expression(below),
              oneIn(3) ? expression(below) : null,
              Span.SYNTHETIC);
      case 8 ->
          new Expression.Between(
              expression(below), oneIn(2), expression(below), expression(below), Span.SYNTHETIC);
      case 9 ->
          new Expression.InList(
              expression(below), oneIn(2), some(depth, 2, () -> expression(below)), Span.SYNTHETIC);
      case 10 -> new Expression.Collate(expression(below), name(), Span.SYNTHETIC);
      case 11 -> new Expression.Cast(expression(below), "DECIMAL(10, 2)", Span.SYNTHETIC);
      case 12 -> new Expression.Row(List.of(expression(below), expression(below)), Span.SYNTHETIC);
      case 13 ->
          new Expression.Case(
              oneIn(2) ? expression(below) : null,
              List.of(new Expression.When(expression(below), expression(below), Span.SYNTHETIC)),
              oneIn(2) ? expression(below) : null,
              Span.SYNTHETIC);
      case 14 -> call(below);
      case 15 ->
          new Expression.InSelect(expression(below), oneIn(2), select(below), Span.SYNTHETIC);
      case 16 ->
          oneIn(2) ? new Expression.Exists(select(below)) : new Expression.Subquery(select(below));
      default ->
          new Expression.InTable(
              expression(below),
              oneIn(2),
              oneIn(2) ? Name.of("main") : null,
              name(),
              oneIn(2) ? some(depth, 2, () -> expression(below)) : null,
              Span.SYNTHETIC);
    };
  }

  private Expression leaf() {
    return switch (random.nextInt(9)) {
      case 0 -> Literal.integer(random.nextInt(5));
      case 1 -> Literal.text(any("", "it's", "%", "--"));
      case 2 -> new Literal(Literal.Kind.REAL, any(".5", "1e3", "1_0.5"), Span.SYNTHETIC);
      case 3 -> Literal.NULL;
      case 4 -> new Expression.Parameter(1 + random.nextInt(9));
      case 5 ->
          new Expression.CurrentTime(any(Expression.CurrentTime.Part.values()), Span.SYNTHETIC);
      case 6 -> Expression.column(name(), name());
      default -> new Expression.Column(null, null, name());
    };
  }

  private Expression call(int depth) {
    boolean star = oneIn(4);
    return new Expression.Call(
        any(Name.of("count"), Name.of("max"), Name.of("my fun")),
        star,
        !star && oneIn(4),
        star ? List.of() : some(depth, 2, () -> expression(depth)),
        star ? List.of() : some(depth, 6, () -> term(depth)),
        oneIn(5) ? expression(depth) : null,
        oneIn(5) ? window(depth) : oneIn(6) ? new Over.Named(name(), Span.SYNTHETIC) : null,
        Span.SYNTHETIC);
  }

  private Over.Window window(int depth) {
    var frame =
        new Over.Frame(
            any(Over.Frame.Unit.values()),
            new Over.Bound(Over.Bound.Kind.PRECEDING, expression(depth), Span.SYNTHETIC),
            oneIn(2) ? new Over.Bound(Over.Bound.Kind.CURRENT_ROW, null, Span.SYNTHETIC) : null,
            any(Over.Frame.Exclude.values()),
            Span.SYNTHETIC);
    return new Over.Window(
        oneIn(3) ? name() : null,
        some(depth, 3, () -> expression(depth)),
        some(depth, 3, () -> term(depth)),
        oneIn(2) ? frame : null,
        Span.SYNTHETIC);
  }

  private OrderTerm term(int depth) {
    return new OrderTerm(
        expression(depth), oneIn(2), any(OrderTerm.Nulls.values()), Span.SYNTHETIC);
  }

  private Select.Limit limit(int depth) {
    boolean offset = oneIn(2);
    return new Select.Limit(
        expression(depth), offset ? expression(depth) : null, offset && oneIn(2), Span.SYNTHETIC);
  }

  private With with(int depth) {
    return new With(
        oneIn(2),
        List.of(
            new With.Table(
                name(),
                some(depth, 2, this::name),
                any(With.Materialized.values()),
                select(depth),
                Span.SYNTHETIC)),
        Span.SYNTHETIC);
  }

  private Select.Core core(int depth) {
    if (oneIn(8)) {
      return new Select.Values(
          List.of(
              new Select.Tuple(List.of(expression(depth - 1)), Span.SYNTHETIC),
              new Select.Tuple(List.of(expression(depth - 1)), Span.SYNTHETIC)),
          Span.SYNTHETIC);
    }
    var columns = new ArrayList<>(some(depth, 2, () -> column(depth - 1)));
    columns.add(column(depth - 1));
    return new Select.Plain(
        oneIn(5),
        columns,
        oneIn(4) ? null : from(depth - 1),
        oneIn(2) ? expression(depth - 1) : null,
        some(depth, 4, () -> expression(depth - 1)),
        oneIn(6) ? expression(depth - 1) : null,
        some(depth, 8, () -> new Select.NamedWindow(name(), window(depth - 1), Span.SYNTHETIC)),
        Span.SYNTHETIC);
  }

  private ResultColumn column(int depth) {
    return switch (random.nextInt(6)) {
      case 0 -> new ResultColumn.All(Span.SYNTHETIC);
      case 1 -> new ResultColumn.AllOf(name(), Span.SYNTHETIC);
      default -> new ResultColumn.Single(expression(depth), oneIn(2) ? name() : null);
    };
  }

  private From from(int depth) {
    return new From(source(depth), some(depth, 2, () -> join(depth)), Span.SYNTHETIC);
  }

  private Join join(int depth) {
    boolean natural = oneIn(4);
    Join.Condition condition =
        natural || oneIn(3)
            ? null
            : oneIn(2)
                ? new Join.On(expression(depth))
                : new Join.Using(List.of(name(), name()), Span.SYNTHETIC);
    return new Join(any(Join.Kind.values()), natural, source(depth), condition, Span.SYNTHETIC);
  }

  private Source source(int depth) {
    Name alias = oneIn(2) ? name() : null;
    Name schema = oneIn(4) ? Name.of("main") : null;
    return switch (depth <= 0 ? 0 : random.nextInt(5)) {
      case 1 -> new Source.Subselect(select(depth - 1), alias);
      case 2 -> new Source.Group(from(depth - 1), alias, Span.SYNTHETIC);
      case 3 ->
          new Source.Function(
              schema, name(), some(depth, 2, () -> expression(depth - 1)), alias, Span.SYNTHETIC);
      default ->
          new Source.Table(
              schema,
              name(),
              alias,
              any(
                  Source.Indexing.ANY,
                  new Source.Indexing(name(), false),
                  new Source.Indexing(null, true)),
              Span.SYNTHETIC);
    };
  }

  private Name name() {
    return Name.of(any(NAMES.toArray(new String[0])));
  }

  private boolean oneIn(int n) {
    return random.nextInt(n) == 0;
  }

  /// Returns up to two generated items, usually none.
  private <T> List<T> some(int depth, int n, Supplier<T> generator) {
    var list = new ArrayList<T>();
    while (depth > 0 && list.size() < 2 && oneIn(n)) {
      list.add(generator.get());
    }
    return list;
  }

  @SafeVarargs
  private <T extends @Nullable Object> T any(T... values) {
    return values[random.nextInt(values.length)];
  }
}
