package dev.verdigris.sql;

import java.util.List;
import java.util.function.Predicate;

/// A part of a statement. Nothing in it can change; to edit is to make another one, with the
/// `with...` methods or a [Rewriter].
///
/// Nodes are equal if they say the same. To compare what strangers sent, compare [#sql], or have a
/// stack of [Sql#STACK_BYTES].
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
  /// Where it was read.
  Span span();

  /// The nodes directly below, in the order of their text. Names are no nodes.
  default List<Node> children() {
    return List.of();
  }

  /// Visits this node and what is below it, in the order of the text.
  ///
  /// @param visitor says whether to go below the node it is given
  default void walk(Predicate<? super Node> visitor) {
    if (visitor.test(this)) {
      children().forEach(child -> child.walk(visitor));
    }
  }

  /// The node as SQL that reads as an equal node.
  default String sql() {
    return Printer.print(this);
  }
}
