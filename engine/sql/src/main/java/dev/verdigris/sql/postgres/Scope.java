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

/// What can be named at one place of a statement. Unlike a resolver it takes what it does not know
/// for right: SQLite will tell.
final class Scope {
  /// Any number of columns.
  private static final Output ANY = new Output(null, TypeHint.UNKNOWN);

  private final @Nullable Scope outer;
  private final List<Relation> relations = new ArrayList<>();
  private final Map<String, Relation> queries = new HashMap<>();
  private boolean merged;
  private int uses;

  Scope(@Nullable Scope outer) {
    this.outer = outer;
  }

  /// The columns of a query; null if they are not known.
  ///
  /// @param names what they are called instead; empty if they keep their names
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

  /// What has rows, as it is called here.
  ///
  /// @param name null if it has none
  /// @param table in the database; null if it is a query or a function
  /// @param columns null if they are not known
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
  /// @param instead what stands for it in SQLite; null for its name
  record Known(String name, TypeHint type, @Nullable Expression instead) {
    Known(String name, TypeHint type) {
      this(name, type, null);
    }
  }

  /// What can be named where this is not yet seen.
  Scope around() {
    return outer == null ? this : outer;
  }

  List<Relation> relations() {
    return relations;
  }

  void add(Relation relation) {
    relations.add(relation);
  }

  /// Lets a query of `WITH` be named.
  ///
  /// @param columns null if they are not known
  void name(Name query, @Nullable List<Known> columns) {
    queries.put(query.folded(), new Relation(query, null, columns));
  }

  /// A query of `WITH`; null if none is called so.
  @Nullable Relation query(Name name) {
    for (Scope scope = this; scope != null; scope = scope.outer) {
      Relation found = scope.queries.get(name.folded());
      if (found != null) {
        return found;
      }
    }
    return null;
  }

  /// What a `*` stands for; one without a name if that is not known.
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

  /// Notes a join that makes one column of two with the same name.
  void merge() {
    merged = true;
  }

  /// Whether something here has a column of that name, or is not known well enough.
  boolean mayHave(Name column) {
    return relations.stream()
        .anyMatch(relation -> relation.columns == null || relation.column(column) != null);
  }

  /// Whether there is a column of that name for certain.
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

  /// How often a column of this very scope was named.
  int uses() {
    return uses;
  }

  /// @return null if nothing is known of it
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

  /// The value of a source that has a single column, by the name of the source.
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
