package dev.verdigris.postgres.sql.typed;

import dev.verdigris.postgres.sql.command.UnsupportedSqlException;
import dev.verdigris.postgres.sql.schema.TableConstraints;
import dev.verdigris.postgres.sql.translator.Scope.Relation;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.Column;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Node;
import dev.verdigris.sql.Rewriter;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;

/// Checks that a grouped query uses only values that are the same for all rows of a group. SQLite
/// would take any other value from an arbitrary row.
final class Grouping {
  private final TypedTranslator translator;
  private final Set<Relation> relations = Collections.newSetFromMap(new IdentityHashMap<>());
  private final Set<String> keys = new HashSet<>();
  private final boolean hasExpressionKeys;

  /// @param relations the sources of the query
  /// @param keys the translated `GROUP BY` values
  Grouping(TypedTranslator translator, List<Relation> relations, List<Expression> keys) {
    this.translator = translator;
    this.relations.addAll(relations);
    keys.forEach(key -> this.keys.add(canonical(translator, key)));
    this.hasExpressionKeys = keys.stream().anyMatch(key -> !(key instanceof Column));
  }

  /// Returns a text that is equal for translated expressions that differ only in how they qualify
  /// and quote their columns.
  static String canonical(TypedTranslator translator, Expression value) {
    return Rewriter.replace(
            value,
            node -> {
              Relation owner = node instanceof Column column ? translator.ownerOf(column) : null;
              return owner == null ? null : reference(owner, ((Column) node).name());
            })
        .sql();
  }

  private static Column reference(Relation relation, Name column) {
    return new Column(null, relation.name(), Name.of(column.folded()));
  }

  void check(Node translated) {
    translated.walk(node -> {
      if (!(node instanceof Expression value) || translator.isAggregate(value)) {
        return !(node instanceof Expression);
      }
      if ((hasExpressionKeys || value instanceof Column)
          && keys.contains(canonical(translator, value))) {
        return false;
      }
      Relation owner = value instanceof Column column ? translator.ownerOf(column) : null;
      if (owner != null && relations.contains(owner) && !isGroupedByPrimaryKey(owner)) {
        Name table = owner.name();
        throw new UnsupportedSqlException(
            "42803",
            "column \""
                + (table == null ? "" : table.text() + '.')
                + ((Column) value).name().text()
                + "\" must appear in the GROUP BY clause or be used in an aggregate function");
      }
      return true;
    });
  }

  private boolean isGroupedByPrimaryKey(Relation relation) {
    CreateTable table =
        relation.table() == null ? null : translator.schema().definition(relation.table());
    List<Name> key = table == null ? List.of() : TableConstraints.primaryKey(table);
    return !key.isEmpty()
        && key.stream().allMatch(column -> keys.contains(reference(relation, column).sql()));
  }
}
