package dev.verdigris.sql.postgres;

import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.postgres.PostgresCommand.Output;
import dev.verdigris.sql.postgres.PostgresCommand.TypeHint;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The names that are visible at one point in a statement. Unlike the resolver, it accepts unknown
/// names and leaves it to SQLite to report them.
final class Scope {
  /// Represents an unknown number of columns.
  private static final Output ANY = new Output(null, TypeHint.UNKNOWN);

  private final @Nullable Scope outer;
  private final List<Relation> relations = new ArrayList<>();
  private final Map<String, Relation> queries = new HashMap<>();
  private boolean merged;
  private int uses;

  Scope(@Nullable Scope outer) {
    this.outer = outer;
  }

  /// Returns the columns of a query, or null if they are unknown.
  ///
  ///
  /// @param names the column aliases; empty to keep the original names
  static @Nullable List<Known> columns(List<Output> outputs, List<Name> names) {
    var columns = new ArrayList<Known>();
    for (Output output : outputs) {
      String name =
          columns.size() < names.size() ? names.get(columns.size()).text() : output.name();
      if (output.name() == null || name == null) {
        return null;
      }
      columns.add(new Known(name, output.type()));
    }
    return columns;
  }

  /// A row source under its name in this scope.
  ///
  ///
  /// @param name null if it has no name
  /// @param table the database table; null for a query or function
  /// @param columns null if they are unknown
  record Relation(@Nullable Name name, @Nullable String table, @Nullable List<Known> columns) {
    @Nullable Known column(Name column) {
      if (columns != null) {
        for (Known known : columns) {
          if (column.is(known.name)) {
            return known;
          }
        }
      }
      return null;
    }
  }

  /// A column.
  ///
  ///
  /// @param replacement the expression to use for it in SQLite; null to use its name
  record Known(String name, TypeHint type, @Nullable Expression instead) {
    Known(String name, TypeHint type) {
      this(name, type, null);
    }
  }

  /// Returns the enclosing scope, or this scope if it is the outermost.
  Scope around() {
    return outer == null ? this : outer;
  }

  List<Relation> relations() {
    return relations;
  }

  void add(Relation relation) {
    relations.add(relation);
  }

  /// Makes a CTE visible.
  ///
  ///
  /// @param columns null if they are unknown
  void name(Name query, @Nullable List<Known> columns) {
    queries.put(query.folded(), new Relation(query, null, columns));
  }

  /// Returns the CTE with this name, or null.
  @Nullable Relation query(Name name) {
    for (Scope scope = this; scope != null; scope = scope.outer) {
      Relation found = scope.queries.get(name.folded());
      if (found != null) {
        return found;
      }
    }
    return null;
  }

  /// Returns the columns that `*` expands to, or a single unnamed column if they are unknown.
  List<Output> all(ResultColumn star) {
    var all = new ArrayList<Output>();
    for (Relation relation : relations) {
      if (star instanceof ResultColumn.AllOf of && !of.table().is(relation.name)) {
        continue;
      }
      if (relation.columns == null) {
        return List.of(ANY);
      }
      relation.columns.forEach(known -> all.add(new Output(known.name, known.type)));
    }
    return merged || all.isEmpty() ? List.of(ANY) : all;
  }

  /// Records a `USING` or `NATURAL` join, which merges columns of the same name.
  void merge() {
    merged = true;
  }

  /// Returns whether a relation in this scope has the column or has unknown columns.
  boolean mayHave(Name column) {
    return relations.stream()
        .anyMatch(relation -> relation.columns == null || relation.column(column) != null);
  }

  /// Returns whether the column is known to exist in this scope or an enclosing one.
  boolean has(Name column) {
    for (Scope scope = this; scope != null; scope = scope.outer) {
      for (Relation relation : scope.relations) {
        if (relation.column(column) != null) {
          return true;
        }
      }
    }
    return false;
  }

  /// Returns the number of column references that resolved to this scope itself.
  int uses() {
    return uses;
  }

  /// @return null if the column is unknown
  @Nullable Known find(Expression.Column column) {
    for (Scope scope = this; scope != null; scope = scope.outer) {
      Known found =
          column.table() == null ? scope.unqualified(column.name()) : scope.qualified(column);
      if (found != null) {
        scope.uses++;
        return found;
      }
    }
    return column.table() == null ? whole(column.name()) : null;
  }

  /// Resolves the name of a single-column source to that column.
  private @Nullable Known whole(Name source) {
    for (Scope scope = this; scope != null; scope = scope.outer) {
      for (Relation relation : scope.relations) {
        if (relation.name != null
            && relation.name.is(source)
            && relation.columns != null
            && relation.columns.size() == 1) {
          scope.uses++;
          Known only = relation.columns.getFirst();
          return only.instead != null
              ? only
              : new Known(
                  source.text(),
                  only.type,
                  new Expression.Column(null, relation.name, Name.of(only.name)));
        }
      }
    }
    return null;
  }

  private @Nullable Known qualified(Expression.Column column) {
    for (Relation relation : relations) {
      if (relation.name != null && relation.name.is(column.table())) {
        return named(relation, column.name());
      }
    }
    return null;
  }

  private @Nullable Known unqualified(Name name) {
    Relation unknown = null;
    int unknowns = 0;
    for (Relation relation : relations) {
      Known known = relation.column(name);
      if (known != null) {
        return known;
      }
      if (relation.columns == null) {
        unknown = relation;
        unknowns++;
      }
    }
    return unknown == null
        ? null
        : unknowns == 1 ? named(unknown, name) : new Known(name.text(), TypeHint.UNKNOWN);
  }

  private static Known named(Relation relation, Name name) {
    Known known = relation.column(name);
    if (known != null) {
      return known;
    }
    return new Known(
        name.text(),
        relation.table == null ? TypeHint.UNKNOWN : new TypeHint.Like(relation.table, name.text()));
  }
}
