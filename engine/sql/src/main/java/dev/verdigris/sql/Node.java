package dev.verdigris.sql;

import java.util.List;
import java.util.function.Predicate;

/// A node of the syntax tree. Nodes are immutable; create modified copies with the `with...`
/// methods or a [Rewriter].
///
/// Equality is structural and recursive. To compare trees from untrusted input, compare their
/// [#sql], or use a thread with the stack size `Sql.STACK_BYTES`.
public sealed interface Node
    permits AlterTable.Change,
        ColumnDefinition,
        Command,
        Constraint,
        Expression,
        Expression.When,
        From,
        Insert.Upsert,
        Join,
        Join.Condition,
        OrderTerm,
        Over,
        Over.Bound,
        Over.Frame,
        ResultColumn,
        Select.Arm,
        Select.Core,
        Select.Limit,
        Select.NamedWindow,
        Select.Tuple,
        Source,
        Update.Assignment,
        With,
        With.Table {
  /// Returns the node's position in the source text.
  Span span();

  /// Returns the direct children in source order. Names are not nodes.
  default List<Node> children() {
    return List.of();
  }

  /// Visits this node and its descendants in source order.
  ///
  /// @param visitor returns whether to descend into the node that it receives
  default void walk(Predicate<? super Node> visitor) {
    if (visitor.test(this)) {
      children().forEach(child -> child.walk(visitor));
    }
  }

  /// Returns SQL that parses to an equal node.
  default String sql() {
    return Printer.print(this);
  }
}
