package dev.verdigris.live.plan;

import dev.verdigris.live.plan.Qualifier.Qualified;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Node;
import dev.verdigris.sql.Select;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Goes through the subqueries in the expressions of a frame, and through those in theirs, and asks
/// for every table in them which rows of the outermost frame its rows concern.
final class Subqueries {
  private final Qualified query;
  private final EqualityAnalysis forms;
  private final List<Expression> routes;
  private final Consumer<TableDependency> found;

  /// From the outermost frame to the one whose expressions are looked at.
  private final List<Frame> frames;

  /// What operands of `IN` have in common with rows of the subqueries behind it.
  private final List<Expression> links;

  /// The sources of the outermost frame that decide what the subquery gives; null outside of one.
  private final @Nullable Set<String> decisive;

  /// @param routes columns of the frame
  Subqueries(
      Qualified query, Frame frame, List<Expression> routes, Consumer<TableDependency> found) {
    this(query, routes, List.of(frame), List.of(), null, found);
  }

  private Subqueries(
      Qualified query,
      List<Expression> routes,
      List<Frame> frames,
      List<Expression> links,
      @Nullable Set<String> decisive,
      Consumer<TableDependency> found) {
    this.query = query;
    this.routes = routes;
    this.forms = new EqualityAnalysis(query);
    this.found = found;
    this.frames = frames;
    this.links = links;
    this.decisive = decisive;
  }

  /// Looks at the conditions of the innermost frame.
  void of(Frame frame) {
    for (Item item : frame.items()) {
      if (item.isFunction() && Terms.hasSubquery(item.source())) {
        throw new NotIncrementalException("it has a subquery in the arguments of a table function");
      }
      item.on().forEach(condition -> in(condition, !item.nullable()));
    }
    frame.where().forEach(condition -> in(condition, true));
  }

  /// Looks at something that is computed from the rows of the innermost frame.
  void in(Node node) {
    in(node, false);
  }

  /// @param required whether it is a condition that all rows fulfil
  private void in(Node node, boolean required) {
    switch (node) {
      case Expression.Exists exists -> enter(exists, exists.select(), null, false);
      case Expression.Subquery value -> enter(value, value.select(), null, false);
      case Expression.InSelect in -> {
        in(in.left());
        enter(in, in.select(), in.left(), required && !in.not());
      }
      default -> node.children().forEach(this::in);
    }
  }

  /// @param whole the expression that the subquery is in
  /// @param operand what is looked for in the result; null if nothing is
  /// @param onlyTrue whether it does not matter if the answer is false or NULL
  private void enter(
      Expression whole, Select select, @Nullable Expression operand, boolean onlyTrue) {
    Set<String> deciding = decisive;
    if (deciding == null) {
      deciding = new LinkedHashSet<>(Terms.sources(whole));
      deciding.retainAll(frames.getFirst().aliases());
    }
    if (select.limit() != null && Terms.hasSubquery(select.limit())) {
      throw new NotIncrementalException("it has a subquery whose LIMIT is a query");
    }
    List<Select.Core> cores =
        Stream.concat(Stream.of(select.core()), select.arms().stream().map(Select.Arm::core))
            .toList();
    for (Select.Core core : cores) {
      if (core instanceof Select.Plain plain && plain.from() != null) {
        Expression sought = select.limit() == null ? operand : null;
        enter(plain, select, sought, onlyTrue, deciding);
      } else if (Terms.hasSubquery(core)) {
        throw new NotIncrementalException("it has a subquery without FROM around another one");
      }
    }
  }

  private void enter(
      Select.Plain plain,
      Select select,
      @Nullable Expression operand,
      boolean onlyTrue,
      Set<String> deciding) {
    List<Frame> inner = Frame.of(plain, query.tables());
    if (inner.size() > 1) {
      throw new NotIncrementalException("it has a FULL JOIN in a subquery");
    }
    Frame frame = inner.getFirst();
    var path = new ArrayList<>(frames);
    path.add(frame);
    var all = new ArrayList<>(links);
    Expression link = operand == null ? null : link(operand, plain, frame, onlyTrue);
    if (link != null) {
      all.add(link);
    }
    for (Item item : frame.items()) {
      for (Occurrence occurrence : item.occurrences()) {
        found.accept(new DeltaJoinQuery(path, item, occurrence, all).touch(deciding, routes));
      }
    }
    var below = new Subqueries(query, routes, path, all, deciding, found);
    below.of(frame);
    CorePlanner.computed(plain, select.orderBy()).forEach(below::in);
  }

  /// What a row of the subquery has in common with the operands for which it matters.
  private @Nullable Expression link(
      Expression operand, Select.Plain plain, Frame inner, boolean onlyTrue) {
    Expression value = Correlated.value(plain);
    if (value == null
        || operand instanceof Expression.Row
        || Terms.sources(value).stream()
            .map(inner::find)
            .anyMatch(item -> item == null || item.nullable())) {
      return null;
    }
    Expression link = Terms.equal(operand, value);
    for (Expression side : List.of(operand, value)) {
      if (!onlyTrue && !forms.isNeverNull(side)) {
        link = Terms.or(link, Terms.same(side, Expression.Literal.NULL));
      }
    }
    return link;
  }
}
