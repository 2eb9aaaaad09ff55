package dev.verdigris.sql;

import dev.verdigris.sql.Expression.UnaryOperator;
import dev.verdigris.sql.OrderTerm.Nulls;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Prints a tree as SQL that parses to an equal tree, using only the necessary parentheses.
final class Printer {
  private final StringBuilder out = new StringBuilder();
  private final CommandPrinter commands = new CommandPrinter(this, out);

  private Printer() {}

  static String print(Node node) {
    var printer = new Printer();
    printer.node(node);
    return printer.out.toString();
  }

  void node(Node node) {
    switch (node) {
      case Expression expression -> expression(expression);
      case Expression.When when -> when(when);
      case Select select -> select(select);
      case Command command -> commands.command(command);
      case Insert.Upsert upsert -> commands.upsert(upsert);
      case Update.Assignment assignment -> commands.assignment(assignment);
      case ColumnDefinition column -> commands.column(column);
      case Constraint constraint -> commands.constraint(constraint);
      case AlterTable.Change change -> commands.change(change);
      case Select.Core core -> core(core);
      case Select.Arm arm -> arm(arm);
      case Select.Tuple tuple -> tuple(tuple.values());
      case Select.NamedWindow window -> namedWindow(window);
      case Select.Limit limit -> limit(limit);
      case With with -> with(with);
      case With.Table table -> commonTable(table);
      case ResultColumn column -> resultColumn(column);
      case From from -> from(from);
      case Join join -> join(join);
      case Join.Condition condition -> condition(condition);
      case Source source -> source(source);
      case OrderTerm term -> orderTerm(term);
      case Over over -> over(over);
      case Over.Frame frame -> frame(frame);
      case Over.Bound bound -> bound(bound);
    }
  }

  private void select(Select select) {
    if (select.with() != null) {
      with(select.with());
      out.append(' ');
    }
    core(select.core());
    select.arms().forEach(this::arm);
    orderBy(select.orderBy());
    limit(select.limit());
  }

  private void arm(Select.Arm arm) {
    out.append(' ').append(arm.operator().sql).append(' ');
    core(arm.core());
  }

  private void core(Select.Core core) {
    switch (core) {
      case Select.Plain plain -> plain(plain);
      case Select.Values values -> {
        out.append("VALUES ");
        list(values.tuples());
      }
    }
  }

  private void plain(Select.Plain plain) {
    out.append(plain.distinct() ? "SELECT DISTINCT " : "SELECT ");
    list(plain.columns());
    clause(" FROM ", plain.from());
    clause(" WHERE ", plain.where());
    if (!plain.groupBy().isEmpty()) {
      out.append(" GROUP BY ");
      list(plain.groupBy());
    }
    clause(" HAVING ", plain.having());
    if (!plain.windows().isEmpty()) {
      out.append(" WINDOW ");
      list(plain.windows());
    }
  }

  /// Prints `words` and the node, unless the node is null.
  void clause(String words, @Nullable Node node) {
    if (node != null) {
      out.append(words);
      node(node);
    }
  }

  void list(List<? extends Node> nodes) {
    for (int i = 0; i < nodes.size(); i++) {
      out.append(i == 0 ? "" : ", ");
      node(nodes.get(i));
    }
  }

  void tuple(List<? extends Node> nodes) {
    out.append('(');
    list(nodes);
    out.append(')');
  }

  void names(List<Name> names) {
    out.append('(');
    for (int i = 0; i < names.size(); i++) {
      out.append(i == 0 ? "" : ", ").append(names.get(i).sql());
    }
    out.append(')');
  }

  private void with(With with) {
    out.append(with.recursive() ? "WITH RECURSIVE " : "WITH ");
    list(with.tables());
  }

  private void commonTable(With.Table table) {
    out.append(table.name().sql());
    if (!table.columns().isEmpty()) {
      names(table.columns());
    }
    out.append(" AS ").append(table.materialized().sql);
    inParentheses(table.select());
  }

  private void inParentheses(Node node) {
    out.append('(');
    node(node);
    out.append(')');
  }

  private void resultColumn(ResultColumn column) {
    switch (column) {
      case ResultColumn.All _ -> out.append('*');
      case ResultColumn.AllOf all -> out.append(all.table().sql()).append(".*");
      case ResultColumn.Single single -> {
        int start = out.length();
        expression(single.expression());
        alias(single, start);
      }
    }
  }

  /// @param start the output offset at which the column's expression was printed
  private void alias(ResultColumn.Single single, int start) {
    String sourceText = single.span().text();
    if (single.alias() != null) {
      out.append(" AS ").append(single.alias().sql());
    } else if (!(single.expression() instanceof Expression.Column)
        && !sourceText.isEmpty()
        && !sourceText.contentEquals(out.subSequence(start, out.length()))) {
      out.append(" AS \"").append(sourceText.replace("\"", "\"\"")).append('"');
    }
  }

  private void from(From from) {
    source(from.first());
    from.joins().forEach(this::join);
  }

  private void join(Join join) {
    out.append(join.natural() ? " NATURAL " : " ").append(join.kind().sql).append(' ');
    source(join.source());
    if (join.condition() != null) {
      condition(join.condition());
    }
  }

  private void condition(Join.Condition condition) {
    switch (condition) {
      case Join.On on -> clause(" ON ", on.expression());
      case Join.Using using -> {
        out.append(" USING ");
        names(using.columns());
      }
    }
  }

  private void source(Source source) {
    switch (source) {
      case Source.Table table -> qualified(table.schema(), table.name());
      case Source.Function function -> {
        qualified(function.schema(), function.name());
        tuple(function.arguments());
      }
      case Source.Subselect subselect -> inParentheses(subselect.select());
      case Source.Group group -> inParentheses(group.from());
    }
    if (source.alias() != null) {
      out.append(" AS ").append(source.alias().sql());
    }
    if (source instanceof Source.Table table) {
      indexing(table.indexing());
    }
  }

  private void indexing(Source.Indexing indexing) {
    if (indexing.index() != null) {
      out.append(" INDEXED BY ").append(indexing.index().sql());
    }
    if (indexing.forbidden()) {
      out.append(" NOT INDEXED");
    }
  }

  void qualified(@Nullable Name qualifier, Name name) {
    if (qualifier != null) {
      out.append(qualifier.sql()).append('.');
    }
    out.append(name.sql());
  }

  void orderBy(List<OrderTerm> terms) {
    if (!terms.isEmpty()) {
      out.append(" ORDER BY ");
      list(terms);
    }
  }

  private void orderTerm(OrderTerm term) {
    expression(term.expression());
    out.append(term.descending() ? " DESC" : "");
    if (term.nulls() != Nulls.DEFAULT) {
      out.append(" NULLS ").append(term.nulls());
    }
  }

  void limit(Select.@Nullable Limit limit) {
    if (limit == null) {
      return;
    }
    if (limit.offsetFirst()) {
      clause(" LIMIT ", limit.offset());
      clause(limit.offset() == null ? " LIMIT " : ", ", limit.count());
    } else {
      clause(" LIMIT ", limit.count());
      clause(" OFFSET ", limit.offset());
    }
  }

  private void namedWindow(Select.NamedWindow named) {
    out.append(named.name().sql()).append(" AS ");
    over(named.window());
  }

  private void over(Over over) {
    switch (over) {
      case Over.Named named -> out.append(named.window().sql());
      case Over.Window window -> {
        out.append('(');
        int start = out.length();
        out.append(window.base() == null ? "" : " " + window.base().sql());
        if (!window.partitionBy().isEmpty()) {
          out.append(" PARTITION BY ");
          list(window.partitionBy());
        }
        orderBy(window.orderBy());
        clause(" ", window.frame());
        out.append(')').delete(start, start + (out.charAt(start) == ' ' ? 1 : 0));
      }
    }
  }

  private void frame(Over.Frame frame) {
    out.append(frame.unit()).append(frame.end() == null ? " " : " BETWEEN ");
    bound(frame.start());
    clause(" AND ", frame.end());
    if (frame.exclude() != Over.Frame.Exclude.DEFAULT) {
      out.append(" EXCLUDE ").append(frame.exclude().sql);
    }
  }

  private void bound(Over.Bound bound) {
    if (bound.distance() != null) {
      expression(bound.distance());
      out.append(' ');
    }
    out.append(bound.kind().sql);
  }

  /// Prints an operand, in parentheses if its precedence is lower than `precedence`.
  private void operand(Expression expression, int precedence) {
    if (precedenceOf(expression) < precedence) {
      inParentheses(expression);
    } else {
      expression(expression);
    }
  }

  private static int precedenceOf(Expression expression) {
    return switch (expression) {
      case Expression.Binary binary -> binary.operator().precedence;
      case Expression.Unary unary ->
          unary.operator() == UnaryOperator.NOT ? Precedence.NOT : Precedence.UNARY;
      case Expression.Like _,
          Expression.Between _,
          Expression.InList _,
          Expression.InSelect _,
          Expression.InTable _ ->
          Precedence.EQUALITY;
      case Expression.Collate _ -> Precedence.COLLATE;
      case Expression.Literal _,
          Expression.CurrentTime _,
          Expression.Parameter _,
          Expression.Column _,
          Expression.Exists _,
          Expression.Subquery _,
          Expression.Row _,
          Expression.Case _,
          Expression.Cast _,
          Expression.Call _,
          Expression.Raise _ ->
          Precedence.PRIMARY;
    };
  }

  /// Prints an expression. Left-deep chains are traversed with a loop to save stack.
  private void expression(Expression expression) {
    var chain = new ArrayDeque<Expression.Infix>();
    Expression current = expression;
    while (current instanceof Expression.Infix infix) {
      out.append(precedenceOf(infix.left()) < precedenceOf(infix) ? "(" : "");
      chain.push(infix);
      current = infix.left();
    }
    nonInfix(current);
    while (!chain.isEmpty()) {
      Expression.Infix parent = chain.pop();
      out.append(precedenceOf(current) < precedenceOf(parent) ? ")" : "");
      afterLeft(parent);
      current = parent;
    }
  }

  private void afterLeft(Expression.Infix infix) {
    switch (infix) {
      case Expression.Binary binary -> binary(binary);
      case Expression.Like like -> like(like);
      case Expression.Between between -> between(between);
      case Expression.InList in -> in(in);
      case Expression.InSelect in -> in(in);
      case Expression.InTable in -> in(in);
      case Expression.Collate collate -> out.append(" COLLATE ").append(collate.collation().sql());
    }
  }

  /// Only dispatches on the node type. This method has one frame per tree level, and a compiled
  /// frame grows with the amount of work in the method.
  private void nonInfix(Expression expression) {
    switch (expression) {
      case Expression.Infix infix -> expression(infix);
      case Expression.Literal literal -> out.append(literal.text());
      case Expression.CurrentTime now -> out.append("CURRENT_").append(now.part());
      case Expression.Parameter parameter -> parameter(parameter);
      case Expression.Column column -> column(column);
      case Expression.Unary unary -> unary(unary);
      case Expression.Exists exists -> exists(exists);
      case Expression.Subquery subquery -> inParentheses(subquery.select());
      case Expression.Row row -> tuple(row.values());
      case Expression.Case caseExpression -> caseExpression(caseExpression);
      case Expression.Cast cast -> cast(cast);
      case Expression.Call call -> call(call);
      case Expression.Raise raise -> raise(raise);
    }
  }

  private void parameter(Expression.Parameter parameter) {
    if (parameter.name() == null) {
      out.append('?').append(parameter.number());
    } else {
      out.append(parameter.name());
    }
  }

  private void column(Expression.Column column) {
    if (column.schema() != null) {
      out.append(column.schema().sql()).append('.');
    }
    qualified(column.table(), column.name());
  }

  private void binary(Expression.Binary binary) {
    out.append(' ').append(binary.operator().sql).append(' ');
    operand(binary.right(), binary.operator().precedence + 1);
  }

  private void between(Expression.Between between) {
    predicateKeyword(between.not(), "BETWEEN ");
    operand(between.low(), Precedence.COMPARISON);
    out.append(" AND ");
    operand(between.high(), Precedence.COMPARISON);
  }

  private void in(Expression.InList in) {
    predicateKeyword(in.not(), "IN ");
    tuple(in.items());
  }

  private void in(Expression.InSelect in) {
    predicateKeyword(in.not(), "IN ");
    inParentheses(in.select());
  }

  private void in(Expression.InTable in) {
    predicateKeyword(in.not(), "IN ");
    qualified(in.schema(), in.table());
    if (in.arguments() != null) {
      tuple(in.arguments());
    }
  }

  private void exists(Expression.Exists exists) {
    out.append("EXISTS ");
    inParentheses(exists.select());
  }

  private void cast(Expression.Cast cast) {
    clause("CAST(", cast.operand());
    out.append(" AS ").append(cast.type()).append(')');
  }

  private void raise(Expression.Raise raise) {
    out.append("RAISE(").append(raise.resolution());
    clause(", ", raise.message());
    out.append(')');
  }

  private void unary(Expression.Unary unary) {
    out.append(unary.operator().sql);
    int start = out.length();
    operand(unary.operand(), precedenceOf(unary));
    if (unary.operator() == UnaryOperator.MINUS && out.charAt(start) == '-') {
      out.insert(start, ' '); // "--" would start a comment
    }
  }

  /// Prints a predicate's keyword, preceded by NOT if it is negated.
  private void predicateKeyword(boolean not, String word) {
    out.append(not ? " NOT " : " ").append(word);
  }

  private void like(Expression.Like like) {
    predicateKeyword(like.not(), like.matcher() + " ");
    operand(like.pattern(), Precedence.COMPARISON);
    if (like.escape() != null) {
      out.append(" ESCAPE ");
      operand(like.escape(), Precedence.COMPARISON);
    }
  }

  private void caseExpression(Expression.Case caseExpression) {
    out.append("CASE");
    clause(" ", caseExpression.operand());
    for (Expression.When when : caseExpression.whens()) {
      when(when);
    }
    clause(" ELSE ", caseExpression.otherwise());
    out.append(" END");
  }

  private void when(Expression.When when) {
    clause(" WHEN ", when.condition());
    clause(" THEN ", when.result());
  }

  private void call(Expression.Call call) {
    out.append(call.function().sql()).append('(');
    out.append(call.star() ? "*" : call.distinct() ? "DISTINCT " : "");
    list(call.arguments());
    orderBy(call.orderBy());
    out.append(')');
    if (call.filter() != null) {
      clause(" FILTER (WHERE ", call.filter());
      out.append(')');
    }
    clause(" OVER ", call.over());
  }
}
