package dev.verdigris.sql;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What rows come from.
public sealed interface Source extends Node {
  /// The name that columns of this source are qualified with, if they are.
  @Nullable Name alias();

  /// A table, a view, or a query of `WITH`.
  record Table(@Nullable Name schema, Name name, @Nullable Name alias, Indexing indexing, Span span)
      implements Source {
    public Table(@Nullable Name schema, Name name, @Nullable Name alias) {
      this(schema, name, alias, Indexing.ANY, Span.MADE);
    }

    /// The alias, or the name of the table.
    public Name calledAs() {
      return alias == null ? name : alias;
    }

    public Table withAlias(@Nullable Name changed) {
      return new Table(schema, name, changed, indexing, span);
    }
  }

  /// `INDEXED BY index`, `NOT INDEXED`, or nothing.
  ///
  /// @param index the one that must be used; null if none is named
  /// @param forbidden no index may be used
  record Indexing(@Nullable Name index, boolean forbidden) {
    public static final Indexing ANY = new Indexing(null, false);
  }

  /// A function that gives rows, as `json_each(x)`.
  record Function(
      @Nullable Name schema, Name name, List<Expression> arguments, @Nullable Name alias, Span span)
      implements Source {
    public Function {
      arguments = List.copyOf(arguments);
    }

    @Override
    public List<Node> children() {
      return Children.of(arguments);
    }
  }

  /// `(SELECT ...) AS alias`
  record Subselect(Select select, @Nullable Name alias, Span span) implements Source {
    public Subselect(Select select, @Nullable Name alias) {
      this(select, alias, Span.MADE);
    }

    @Override
    public List<Node> children() {
      return Children.of(select);
    }
  }

  /// `(a JOIN b) AS alias`
  record Group(From from, @Nullable Name alias, Span span) implements Source {
    @Override
    public List<Node> children() {
      return Children.of(from);
    }
  }
}
