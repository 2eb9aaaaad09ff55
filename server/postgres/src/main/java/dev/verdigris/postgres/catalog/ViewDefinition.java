package dev.verdigris.postgres.catalog;

import dev.verdigris.postgres.sql.PostgresSql;
import dev.verdigris.postgres.sql.schema.TableConstraints;
import dev.verdigris.postgres.sql.schema.UserTypes;
import dev.verdigris.sql.Command;
import dev.verdigris.sql.Command.CreateView;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Source;
import dev.verdigris.sql.parser.PostgresScript;
import dev.verdigris.sql.parser.Sql;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The query of a view as `pg_get_viewdef` returns it: the client's own text, in which `pg_dump`
/// needs the names of tables and enums to be qualified.
final class ViewDefinition {
  private static final String QUALIFIER = ObjectName.PUBLIC + '.';

  private final List<Name> columns;
  private final String query;
  private final List<Name> relations = new ArrayList<>();

  /// The offsets in `query` of the names that refer to the schema `public` without a qualifier.
  private final TreeSet<Integer> unqualified = new TreeSet<>();

  /// @param exists tests whether a table or view has a stored name
  private ViewDefinition(CreateView view, @Nullable String original, Predicate<String> exists) {
    columns = view.columns();
    query = original == null ? view.select().sql() : original;
    if (original == null) {
      findRelations(Sql.parse(query), exists);
    } else {
      findRelations(new PostgresScript(query).command(), exists);
      findEnums(exists);
    }
  }

  /// Returns null if the stored statement cannot be parsed.
  static @Nullable ViewDefinition of(@Nullable String sql, Predicate<String> exists) {
    return sql != null && TableDefinition.parsed(sql) instanceof CreateView view
        ? new ViewDefinition(view, PostgresSql.viewQuery(sql), exists)
        : null;
  }

  private void findRelations(Command parsed, Predicate<String> exists) {
    for (Source.Table table : parsed.storedTables()) {
      Name name = table.name();
      if (exists.test(name.text())) {
        relations.add(name);
        if (table.schema() == null && !name.text().contains(".")) {
          unqualified.add(name.span().start());
        }
      }
    }
  }

  private void findEnums(Predicate<String> exists) {
    var tokens = new PostgresScript(query);
    while (!tokens.atEnd()) {
      if (!tokens.accept("::")) {
        tokens.skip(1);
      } else if (!tokens.is(1, ".")) {
        int offset = tokens.offset();
        if (exists.test(UserTypes.enumTable(tokens.name()))) {
          unqualified.add(offset);
        }
      }
    }
  }

  /// Returns the stored names of the tables and views that the view reads.
  List<Name> relations() {
    return relations;
  }

  String print(Style style) {
    var text = new StringBuilder(query);
    if (style.isQualified()) {
      unqualified.descendingSet().forEach(offset -> text.insert(offset, QUALIFIER));
    }
    if (columns.isEmpty()) {
      return text + ";";
    }
    // A dump has no column list, so the query must have the view's names.
    String names =
        columns.stream()
            .map(column -> Identifiers.quoted(TableConstraints.text(column)))
            .collect(Collectors.joining(", "));
    return "WITH query(" + names + ") AS (" + text + ") SELECT * FROM query;";
  }
}
