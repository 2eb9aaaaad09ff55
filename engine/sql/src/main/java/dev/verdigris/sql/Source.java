package dev.verdigris.sql;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A row source in a `FROM` clause.
public sealed interface Source extends Node {
  /// Returns the alias that qualifies this source's columns, or null.
  @Nullable Name alias();

  /// A table, view or CTE.
  record Table(@Nullable Name schema, Name name, @Nullable Name alias, Indexing indexing, Span span)
      implements Source {
    public Table(@Nullable Name schema, Name name, @Nullable Name alias) {
      this(schema, name, alias, Indexing.ANY, Span.SYNTHETIC);
    }

    /// Returns the alias, or the table's name if there is no alias.
    public Name exposedName() {
      return alias == null ? name : alias;
    }
  }

  /// An optional `INDEXED BY index` or `NOT INDEXED` clause.
  ///
  /// @param index the index that must be used; null if none is specified
  /// @param forbidden whether the use of any index is forbidden
  record Indexing(@Nullable Name index, boolean forbidden) {
    public static final Indexing ANY = new Indexing(null, false);
  }

  /// A table-valued function, such as `json_each(x)`.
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
      this(select, alias, Span.SYNTHETIC);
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
