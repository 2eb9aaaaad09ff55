package dev.verdigris.postgres.sql.translator;

import dev.verdigris.postgres.sql.command.PostgresCommand.Output;
import dev.verdigris.postgres.sql.command.PostgresCommand.TypeHint;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.ResultColumn;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The names that are visible at one point in a statement. Unlike the resolver, it accepts unknown
/// names and leaves it to SQLite to report them.
public final class Scope {
  /// Represents an unknown number of columns.
  private static final Output ANY = new Output(null, TypeHint.UNKNOWN);

  private final @Nullable Scope outer;
  private final List<Relation> relations = new ArrayList<>();
  private final Map<String, Relation> ctes = new HashMap<>();
  private boolean merged;
  private int uses;

  public Scope(@Nullable Scope outer) {
    this.outer = outer;
  }

  /// Returns the columns of a query, or null if they are unknown.
  ///
  /// @param names the column aliases; empty to keep the original names
  public static @Nullable List<KnownColumn> columns(List<Output> outputs, List<Name> names) {
    var columns = new ArrayList<KnownColumn>();
    for (Output output : outputs) {
      String name =
          columns.size() < names.size() ? names.get(columns.size()).text() : output.name();
      if (output.name() == null || name == null) {
        return null;
      }
      columns.add(new KnownColumn(name, output.type()));
    }
    return columns;
  }

  /// A row source under its name in this scope.
  ///
  /// @param name null if it has no name
  /// @param table the database table; null for a query or function
  /// @param columns null if they are unknown
  public record Relation(
      @Nullable Name name, @Nullable String table, @Nullable List<KnownColumn> columns) {
    public @Nullable KnownColumn column(Name column) {
      if (columns != null) {
        for (KnownColumn known : columns) {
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
  /// @param replacement the expression to use for it in SQLite; null to use its name
  public record KnownColumn(String name, TypeHint type, @Nullable Expression replacement) {
    KnownColumn(String name, TypeHint type) {
      this(name, type, null);
    }
  }

  /// Returns the enclosing scope, or this scope if it is the outermost.
  public Scope enclosing() {
    return outer == null ? this : outer;
  }

  public List<Relation> relations() {
    return relations;
  }

  public void add(Relation relation) {
    relations.add(relation);
  }

  /// Makes a CTE visible.
  ///
  /// @param columns null if they are unknown
  public void addCte(Name query, @Nullable List<KnownColumn> columns) {
    ctes.put(query.folded(), new Relation(query, null, columns));
  }

  /// Returns the CTE with this name, or null.
  public @Nullable Relation findCte(Name name) {
    for (Scope scope = this; scope != null; scope = scope.outer) {
      Relation found = scope.ctes.get(name.folded());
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
  void markMergedColumns() {
    merged = true;
  }

  /// Returns whether a relation in this scope has the column or has unknown columns.
  public boolean mayHave(Name column) {
    return relations.stream()
        .anyMatch(relation -> relation.columns == null || relation.column(column) != null);
  }

  /// Returns whether the column is known to exist in this scope or an enclosing one.
  public boolean has(Name column) {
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
  public int uses() {
    return uses;
  }

  /// @return null if the column is unknown
  public @Nullable KnownColumn find(Expression.Column column) {
    for (Scope scope = this; scope != null; scope = scope.outer) {
      KnownColumn found =
          column.table() == null ? scope.unqualified(column.name()) : scope.qualified(column);
      if (found != null) {
        scope.uses++;
        return found;
      }
    }
    return column.table() == null ? singleColumnOf(column.name()) : null;
  }

  /// Resolves the name of a single-column source to that column.
  private @Nullable KnownColumn singleColumnOf(Name source) {
    for (Scope scope = this; scope != null; scope = scope.outer) {
      for (Relation relation : scope.relations) {
        if (relation.name != null
            && relation.name.is(source)
            && relation.columns != null
            && relation.columns.size() == 1) {
          scope.uses++;
          KnownColumn only = relation.columns.getFirst();
          return only.replacement != null
              ? only
              : new KnownColumn(
                  source.text(),
                  only.type,
                  new Expression.Column(null, relation.name, Name.of(only.name)));
        }
      }
    }
    return null;
  }

  private @Nullable KnownColumn qualified(Expression.Column column) {
    for (Relation relation : relations) {
      if (relation.name != null && relation.name.is(column.table())) {
        return columnOf(relation, column.name());
      }
    }
    return null;
  }

  private @Nullable KnownColumn unqualified(Name name) {
    Relation unknown = null;
    int unknowns = 0;
    for (Relation relation : relations) {
      KnownColumn known = relation.column(name);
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
        : unknowns == 1 ? columnOf(unknown, name) : new KnownColumn(name.text(), TypeHint.UNKNOWN);
  }

  private static KnownColumn columnOf(Relation relation, Name name) {
    KnownColumn known = relation.column(name);
    if (known != null) {
      return known;
    }
    return new KnownColumn(
        name.text(),
        relation.table == null
            ? TypeHint.UNKNOWN
            : new TypeHint.OfColumn(relation.table, name.text()));
  }
}
