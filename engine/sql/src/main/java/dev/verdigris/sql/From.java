package dev.verdigris.sql;

import java.util.ArrayList;
import java.util.List;

/// A `FROM` clause. Joins apply from left to right.
public record From(Source first, List<Join> joins, Span span) implements Node {
  public From {
    joins = List.copyOf(joins);
  }

  public From(Source first) {
    this(first, List.of(), Span.SYNTHETIC);
  }

  /// Returns the first source, followed by the source of each join.
  public List<Source> sources() {
    var sources = new ArrayList<Source>();
    sources.add(first);
    joins.forEach(join -> sources.add(join.source()));
    return sources;
  }

  public From withJoins(List<Join> changed) {
    return new From(first, changed, span);
  }

  @Override
  public List<Node> children() {
    return new Children().and(first).and(joins).list();
  }
}
