package dev.verdigris.sql;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Builds the list of a node's children, skipping nulls.
final class Children {
  private final List<Node> nodes = new ArrayList<>();

  static List<Node> of(@Nullable Node... nodes) {
    var children = new Children();
    for (Node node : nodes) {
      children.and(node);
    }
    return children.list();
  }

  static List<Node> of(List<? extends Node> nodes) {
    return List.copyOf(nodes);
  }

  Children and(@Nullable Node node) {
    if (node != null) {
      nodes.add(node);
    }
    return this;
  }

  Children and(List<? extends Node> more) {
    nodes.addAll(more);
    return this;
  }

  List<Node> list() {
    return List.copyOf(nodes);
  }
}
