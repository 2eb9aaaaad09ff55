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

  @Override
  public List<Node> children() {
    return Children.of(constraints);
  }
}
