package dev.verdigris.sql;

import java.util.List;

/// A column definition.
///
/// @param type the declared type as written; may be empty
public record ColumnDefinition(Name name, String type, List<Constraint> constraints, Span span)
    implements Node {
  public ColumnDefinition {
    constraints = List.copyOf(constraints);
  }

  /// Returns whether the column has a constraint of this kind.
  public boolean has(Class<? extends Constraint> kind) {
    return constraints.stream().anyMatch(kind::isInstance);
  }

  @Override
  public List<Node> children() {
    return Children.of(constraints);
  }
}
