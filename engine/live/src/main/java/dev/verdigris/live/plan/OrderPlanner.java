package dev.verdigris.live.plan;

import dev.verdigris.live.plan.Qualifier.Qualified;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Node;
import dev.verdigris.sql.OrderTerm;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Source;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Finds the column and the collation of each `ORDER BY` term.
///
/// Sources: sqlite.org/lang_select.html, section 4; sqlite.org/datatype3.html, section 7.1.
final class OrderPlanner {
  /// @param query has an additional result column for each term that the original does not select
  record Ordered(Qualified query, RowOrder order) {}

  private final Qualified query;
  private final List<Select.Plain> cores = new ArrayList<>();
  private final Map<String, Select> subqueries = new HashMap<>();
  private final List<Expression> hidden = new ArrayList<>();

  private OrderPlanner(Qualified query) {
    this.query = query;
    cores.add(plain(query.select().core()));
    query.select().arms().forEach(arm -> cores.add(plain(arm.core())));
    query
        .select()
        .walk(node -> {
          if (node instanceof Source.Subselect(var select, var alias, _) && alias != null) {
            subqueries.put(alias.text(), select);
          }
          return true;
        });
  }

  /// @throws NotIncrementalException if the values of a row do not determine its place
  static Ordered plan(Qualified query) {
    Select select = query.select();
    if (select.orderBy().isEmpty()) {
      return new Ordered(query, new RowOrder.None());
    }
    var planner = new OrderPlanner(query);
    List<RowOrder.Term> terms = select.orderBy().stream().map(planner::term).toList();
    Select.Plain first = planner.cores.getFirst();
    var columns = new ArrayList<>(first.columns());
    columns.addAll(Terms.columns(planner.hidden));
    return new Ordered(
        new Qualified(select.withCore(first.withColumns(columns)), query.tables(), query.outer()),
        new RowOrder.ByValues(terms, planner.hidden.size()));
  }

  private RowOrder.Term term(OrderTerm term) {
    Expression value = Qualifier.withoutCollation(term.expression());
    int column = selectedColumn(value);
    String collation = explicitCollation(term.expression());
    if (column >= 0) {
      for (int i = 0; collation == null && i < cores.size(); i++) {
        collation = collation(CorePlanner.cells(cores.get(i)).get(column));
      }
    } else if (cores.size() == 1 && !cores.getFirst().distinct()) {
      column = cores.getFirst().columns().size() + hidden.size();
      hidden.add(value);
      collation = collation(term.expression());
    } else { // Another column would change which rows are distinct.
      throw new NotIncrementalException(
          "ORDER BY " + Terms.asWritten(value) + " is not the name or number of a result column");
    }
    boolean nullsFirst =
        term.nulls() == OrderTerm.Nulls.DEFAULT
            ? !term.descending()
            : term.nulls() == OrderTerm.Nulls.FIRST;
    return new RowOrder.Term(column, builtIn(collation), term.descending(), nullsFirst);
  }

  /// Returns the index of the result column that a term refers to, or -1.
  private int selectedColumn(Expression value) {
    int column = Qualifier.ordinal(value) - 1;
    if (value instanceof Expression.Column(_, var table, var name, _) && table == null) {
      for (int i = 0; column < 0 && i < cores.size(); i++) {
        column = indexOf(cores.get(i), name);
      }
    }
    // The terms of a compound query are not qualified, so they cannot be compared with its cells.
    return column < 0 && cores.size() == 1
        ? CorePlanner.cells(cores.getFirst()).indexOf(value)
        : column;
  }

  private static int indexOf(Select.Plain core, Name name) {
    for (int i = 0; i < core.columns().size(); i++) {
      Name alias = ((ResultColumn.Single) core.columns().get(i)).alias();
      if (alias != null && alias.is(name)) {
        return i;
      }
    }
    return -1;
  }

  /// Returns null if the expression has no collation of its own.
  private @Nullable String collation(Expression value) {
    return switch (value) {
      case Expression.Cast cast -> collation(cast.operand());
      case Expression.Unary unary when unary.operator() == Expression.UnaryOperator.PLUS ->
          collation(unary.operand());
      case Expression.Column(_, var source, var name, _) when source != null ->
          Objects.requireNonNullElse(declaredCollation(source.text(), name), "BINARY");
      default -> explicitCollation(value);
    };
  }

  private @Nullable String declaredCollation(String source, Name name) {
    Select subquery = subqueries.get(source);
    if (subquery != null) {
      Select.Plain core = plain(subquery.core());
      int column = indexOf(core, name);
      return column < 0 ? null : collation(CorePlanner.cells(core).get(column));
    }
    Catalog.Table table = query.tables().get(source);
    Catalog.Column column = table == null ? null : table.find(name.text());
    return column == null ? null : column.collation();
  }

  /// Returns the outermost, leftmost `COLLATE` outside subqueries.
  private static @Nullable String explicitCollation(Node node) {
    if (node instanceof Expression.Collate collate) {
      return collate.collation().text();
    }
    return node.children().stream()
        .filter(child -> child instanceof Expression || child instanceof Expression.When)
        .map(OrderPlanner::explicitCollation)
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  private static RowOrder.Collation builtIn(@Nullable String name) {
    return Arrays.stream(RowOrder.Collation.values())
        .filter(known -> known.name().equalsIgnoreCase(name == null ? "BINARY" : name))
        .findFirst()
        .orElseThrow(() -> new NotIncrementalException("ORDER BY uses the collation " + name));
  }

  private static Select.Plain plain(Select.Core core) {
    if (core instanceof Select.Plain plain) {
      return plain;
    }
    throw new NotIncrementalException("the query uses VALUES");
  }
}
