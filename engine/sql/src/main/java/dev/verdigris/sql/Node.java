package dev.verdigris.sql;

import java.util.ArrayList;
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

  /// Returns whether this node or one of its descendants satisfies a condition.
  default boolean contains(Predicate<? super Node> condition) {
    var found = new boolean[1];
    walk(node -> {
      found[0] = found[0] || condition.test(node);
      return !found[0];
    });
    return found[0];
  }

  /// Returns this node and its descendants as far as they have a type, in source order.
  default <T extends Node> List<T> findAll(Class<T> type) {
    var found = new ArrayList<T>();
    walk(node -> !type.isInstance(node) || found.add(type.cast(node)));
    return found;
  }

  /// Returns SQL that parses to an equal node.
  default String sql() {
    return Printer.print(this);
  }
}
