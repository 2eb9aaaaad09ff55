package dev.verdigris.sql.postgres;

import static dev.verdigris.sql.postgres.Casts.call;

import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.BinaryOperator;
import dev.verdigris.sql.Expression.Column;
import dev.verdigris.sql.Expression.Literal;
import dev.verdigris.sql.From;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Source;
import dev.verdigris.sql.Span;
import dev.verdigris.sql.With;
import dev.verdigris.sql.postgres.PostgresCommand.TypeHint;
import dev.verdigris.sql.postgres.Scope.Known;
import dev.verdigris.sql.postgres.Scope.Relation;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Translates the sources in `FROM`: tables, subqueries and set-returning functions.
///
/// A function or `LATERAL` query that references tables to its left must appear directly in `FROM`,
/// because SQLite does not let a subquery there reference its siblings. Its columns are then
/// replaced by expressions.
final class Sources {
  private static final Set<String> CATALOGS = Set.of("pg_catalog", "information_schema");

  private static final Set<String> RECORDS =
      Set.of("json_to_record", "jsonb_to_record", "json_to_recordset", "jsonb_to_recordset");

  /// Variants of PostgreSQL's `json_each`. SQLite's `json_each` has a superset of their columns.
  private static final Set<String> PAIRS =
      Set.of("jsonb_each", "json_each_text", "jsonb_each_text");

  private final Translator translator;
  private final Types types;

  Sources(Translator translator) {
    this.translator = translator;
    this.types = translator.types;
  }

  Source source(Source source) {
    return switch (source) {
      case Source.Table table -> table(table);
      case Source.Subselect subselect -> subselect(subselect);
      case Source.Function function -> function(function);
      case Source.Group group ->
          new Source.Group(translator.from(group.from()), group.alias(), group.span());
    };
  }

  Source.Table table(Source.Table table) {
    Name schema = table.schema();
    String name = table.name().text();
    Relation query = schema == null ? translator.scope().query(table.name()) : null;
    List<Known> columns = query != null ? query.columns() : translator.columns(name);
    boolean unknown = query == null && columns == null;
    if (schema != null && CATALOGS.contains(schema.folded())
        || unknown && name.toLowerCase(Locale.ROOT).startsWith("pg_")) {
      translator.noteCatalogs();
    }
    translator.scope().add(new Relation(table.calledAs(), query == null ? name : null, columns));
    if (schema == null || !schema.is("public")) {
      return table;
    }
    translator.noteChange();
    return new Source.Table(null, table.name(), table.alias(), table.indexing(), table.span());
  }

  /// Translates a subquery, which cannot reference its sibling sources.
  private Source subselect(Source.Subselect written) {
    Scope here = translator.scope();
    translator.enter(here.around());
    Select select = translator.select(written.select());
    translator.enter(here);
    here.add(
        new Relation(written.alias(), null, Scope.columns(translator.outputs(select), List.of())));
    return new Source.Subselect(select, written.alias(), written.span());
  }

  // Functions.

  /// A function call in `FROM` with its trailing clauses: `WITH ORDINALITY AS t (a, b int)`.
  private record Called(
      String name,
      List<Expression> arguments,
      boolean ordinality,
      List<Name> columns,
      List<TypeHint> types) {
    static Called of(Source.Function function) {
      var arguments = new ArrayList<Expression>();
      var columns = new ArrayList<Name>();
      var types = new ArrayList<TypeHint>();
      boolean ordinality = false;
      for (Expression argument : function.arguments()) {
        String name = argument instanceof Expression.Call call ? call.function().folded() : "";
        switch (name) {
          case "with ordinality" -> ordinality = true;
          case "as" ->
              ((Expression.Call) argument)
                  .arguments()
                  .forEach(
                      column -> {
                        Expression named =
                            column instanceof Expression.Cast cast ? cast.operand() : column;
                        columns.add(((Column) named).name());
                        types.add(
                            column instanceof Expression.Cast cast
                                ? Types.named(cast.type())
                                : TypeHint.UNKNOWN);
                      });
          default -> arguments.add(argument);
        }
      }
      return new Called(function.name().folded(), arguments, ordinality, columns, types);
    }

    boolean isPlain() {
      return !ordinality && columns.isEmpty();
    }
  }

  private Source function(Source.Function function) {
    Called called = Called.of(function);
    Scope here = translator.scope();
    int usesBefore = here.uses();
    if (called.name.equals("lateral")) {
      return lateral(function, called);
    }
    List<Expression> arguments = called.arguments.stream().map(translator::expression).toList();
    boolean correlated = here.uses() != usesBefore;
    if (RECORDS.contains(called.name) && called.types.size() == called.columns.size()) {
      return records(function, called, arguments.getFirst(), correlated);
    }
    if (PAIRS.contains(called.name)) {
      return pairs(function, called, arguments, correlated);
    }
    boolean series = called.name.equals("generate_series");
    if (series && !correlated && !called.ordinality && areIntegers(arguments)) {
      return called.isPlain() && translator.names("value")
          ? ofSqlite(function, arguments)
          : series(function.alias(), called, arguments);
    }
    List<Expression> arrays = arrays(called.name, arguments);
    if (arrays != null) {
      translator.noteChange();
      return rows(function.alias(), called, arrays, correlated);
    }
    KnownFunction known = KnownFunction.of(called.name);
    boolean ofCatalogs = known != null && known.ofCatalogs();
    if (known == null || ofCatalogs && arguments.isEmpty() && called.isPlain()) {
      if (ofCatalogs) {
        translator.noteCatalogs();
      }
      return ofSqlite(function, arguments);
    }
    translator.noteChange();
    return value(function, called, arguments);
  }

  private Source ofSqlite(Source.Function function, List<Expression> arguments) {
    Scope here = translator.scope();
    here.add(
        new Relation(function.alias() == null ? function.name() : function.alias(), null, null));
    return new Source.Function(null, function.name(), arguments, function.alias(), function.span());
  }

  private boolean areIntegers(List<Expression> arguments) {
    arguments.forEach(argument -> types.expect(argument, Types.INT8));
    return arguments.stream()
        .map(types::of)
        .allMatch(type -> type == TypeHint.UNKNOWN || types.isInteger(type));
  }

  /// Translates `generate_series(1, 3) AS i`. SQLite has the function but names the column
  /// differently.
  private Source series(@Nullable Name alias, Called called, List<Expression> arguments) {
    translator.noteChange();
    Name name = !called.columns.isEmpty() ? called.columns.getFirst() : called(alias, called);
    TypeHint type = types.alike(arguments);
    Expression value =
        types.note(
            new Column(null, null, Name.of("value")), type == TypeHint.UNKNOWN ? Types.INT8 : type);
    return subselect(
        List.of(new ResultColumn.Single(value, name)),
        new Source.Function(null, Name.of(called.name), arguments, null, Span.MADE),
        called(alias, called));
  }

  private @Nullable List<Expression> arrays(String name, List<Expression> arguments) {
    if (name.equals("unnest") || name.equals("corro_unnest")) {
      return arguments;
    }
    Expression array = RowSets.array(name, arguments, types);
    return array == null ? null : List.of(array);
  }

  /// Translates a scalar function in `FROM` to a one-row table.
  private Source value(Source.Function function, Called called, List<Expression> arguments) {
    Expression value = translator.called(new Expression.Call(function.name(), arguments));
    Name name =
        !called.columns.isEmpty()
            ? called.columns.getFirst()
            : function.alias() == null ? function.name() : function.alias();
    return subselect(
        List.of(new ResultColumn.Single(value, name)),
        null,
        function.alias() == null ? name : function.alias());
  }

  private Source.Subselect subselect(
      List<ResultColumn> columns, @Nullable Source from, Name alias) {
    var known = new ArrayList<Known>();
    for (ResultColumn column : columns) {
      var single = (ResultColumn.Single) column;
      known.add(
          new Known(
              String.valueOf(single.alias() == null ? null : single.alias().text()),
              types.of(single.expression())));
    }
    translator.scope().add(new Relation(alias, null, known));
    return new Source.Subselect(
        new Select(new Select.Plain(columns, from == null ? null : new From(from), null)), alias);
  }

  private Source rows(
      @Nullable Name alias, Called called, List<Expression> arrays, boolean correlated) {
    boolean numbered = translator.names("value0");
    var columns = new ArrayList<ResultColumn>();
    for (int i = 0; i < arrays.size(); i++) {
      Name name =
          i < called.columns.size()
              ? called.columns.get(i)
              : numbered
                  ? Name.of("value" + i)
                  : called.name.contains("_array_elements")
                      ? Name.of("value")
                      : alias != null && arrays.size() == 1 ? alias : Name.of(called.name);
      TypeHint type = Types.shownElement(types.of(arrays.get(i)));
      Expression value = RowSets.column(correlated ? called(alias, called) : null, i);
      columns.add(new ResultColumn.Single(types.note(value, type), name));
    }
    if (called.ordinality) {
      Name name =
          columns.size() < called.columns.size()
              ? called.columns.get(columns.size())
              : Name.of("ordinality");
      columns.add(
          new ResultColumn.Single(
              types.note(
                  new Column(null, correlated ? called(alias, called) : null, Name.of("pg_n")),
                  Types.INT8),
              name));
    }
    Source source =
        new Source.Function(
            null,
            Name.of(RowSets.FUNCTION),
            arrays,
            correlated ? called(alias, called) : null,
            Span.MADE);
    return correlated
        ? beside(called(alias, called), columns, source)
        : subselect(columns, source, called(alias, called));
  }

  /// `jsonb_each(x) AS t (key, value)`
  private Source pairs(
      Source.Function function, Called called, List<Expression> arguments, boolean correlated) {
    translator.noteChange();
    Name alias = called(function.alias(), called);
    var columns = new ArrayList<ResultColumn>();
    for (Name column : List.of(Name.of("key"), Name.of("value"))) {
      Name name =
          columns.size() < called.columns.size() ? called.columns.get(columns.size()) : column;
      TypeHint type = columns.isEmpty() || called.name.endsWith("text") ? Types.TEXT : Types.JSONB;
      columns.add(
          new ResultColumn.Single(
              types.note(new Column(null, correlated ? alias : null, column), type), name));
    }
    Source source =
        new Source.Function(
            null, Name.of("json_each"), arguments, correlated ? alias : null, Span.MADE);
    return correlated ? beside(alias, columns, source) : subselect(columns, source, alias);
  }

  /// `json_to_recordset(x) AS t (a int, b text)`
  private Source records(
      Source.Function function, Called called, Expression document, boolean correlated) {
    translator.noteChange();
    Expression array =
        called.name.endsWith("set") ? document : call("json_array", call("json", document));
    Name alias = called(function.alias(), called);
    Column record = RowSets.column(correlated ? alias : null, 0);
    var columns = new ArrayList<ResultColumn>();
    for (Name column : called.columns) {
      Expression member =
          new Expression.Binary(record, BinaryOperator.JSON_VALUE, Literal.text(column.text()));
      columns.add(
          new ResultColumn.Single(types.note(member, called.types.get(columns.size())), column));
    }
    Source source =
        new Source.Function(
            null, Name.of(RowSets.FUNCTION), List.of(array), correlated ? alias : null, Span.MADE);
    return correlated ? beside(alias, columns, source) : subselect(columns, source, alias);
  }

  private static Name called(@Nullable Name alias, Called called) {
    return alias == null ? Name.of(called.name) : alias;
  }

  /// Adds a correlated source to the scope, so that references to its columns are replaced by
  /// expressions.
  private Source beside(Name alias, List<ResultColumn> columns, Source source) {
    var known = new ArrayList<Known>();
    for (ResultColumn column : columns) {
      var single = (ResultColumn.Single) column;
      known.add(
          new Known(
              String.valueOf(single.alias() == null ? null : single.alias().text()),
              types.of(single.expression()),
              single.expression()));
    }
    translator.scope().add(new Relation(alias, null, known));
    return source;
  }

  // LATERAL.

  private Source lateral(Source.Function function, Called called) {
    Scope here = translator.scope();
    int usesBefore = here.uses();
    var written = (Expression.Subquery) called.arguments.getFirst();
    Select select = translator.select(written.select());
    Name alias = function.alias() == null ? Name.of("pg_lateral") : function.alias();
    List<Known> columns = Scope.columns(translator.outputs(select), called.columns);
    translator.noteChange();
    if (here.uses() == usesBefore) {
      here.add(new Relation(alias, null, columns));
      return new Source.Subselect(select, alias);
    }
    if (columns == null) {
      throw new UnsupportedSql("LATERAL with * is not supported; list the columns explicitly");
    }
    var results = new ArrayList<ResultColumn>();
    for (Known column : columns) {
      results.add(
          new ResultColumn.Single(
              types.note(
                  new Expression.Binary(
                      RowSets.column(alias, 0),
                      BinaryOperator.JSON_VALUE,
                      Literal.integer(results.size())),
                  column.type()),
              Name.of(column.name())));
    }
    return beside(
        alias,
        results,
        new Source.Function(
            null,
            Name.of(RowSets.FUNCTION),
            List.of(asArray(select, columns.size())),
            alias,
            Span.MADE));
  }

  /// Aggregates a query into one array that contains an array per row.
  private static Expression asArray(Select select, int columns) {
    Name name = Name.of("pg_lateral");
    var names = new ArrayList<Name>();
    var values = new Expression[columns];
    for (int i = 0; i < columns; i++) {
      Column column = RowSets.column(null, i);
      names.add(column.name());
      values[i] = column;
    }
    var table = new With.Table(name, names, With.Materialized.DEFAULT, select, Span.MADE);
    var rows = call("json_group_array", call("json_array", values));
    return new Expression.Subquery(
        new Select(
                new Select.Plain(
                    List.of(new ResultColumn.Single(rows, null)),
                    new From(new Source.Table(null, name, null)),
                    null))
            .withWith(new With(false, List.of(table), Span.MADE)));
  }

  // Expansion of `*`.

  /// Expands each `*` that covers columns which are replaced by expressions.
  List<ResultColumn> expanded(List<ResultColumn> columns) {
    boolean plain = translator.scope().relations().stream().noneMatch(Sources::isMade);
    if (plain || columns.stream().allMatch(ResultColumn.Single.class::isInstance)) {
      return columns;
    }
    var expanded = new ArrayList<ResultColumn>();
    for (ResultColumn column : columns) {
      if (column instanceof ResultColumn.Single) {
        expanded.add(column);
        continue;
      }
      for (Relation relation : translator.scope().relations()) {
        Name name = relation.name();
        if (name == null) {
          throw new UnsupportedSql(
              "cannot expand * because a subquery in FROM has no alias; add one");
        }
        if (!(column instanceof ResultColumn.AllOf of && !of.table().is(name))) {
          expanded.addAll(all(relation, name));
        }
      }
    }
    translator.noteChange();
    return expanded;
  }

  private static boolean isMade(Relation relation) {
    return relation.columns() != null
        && !relation.columns().isEmpty()
        && relation.columns().getFirst().instead() != null;
  }

  private static List<ResultColumn> all(Relation relation, Name name) {
    if (!isMade(relation) || relation.columns() == null) {
      return List.of(new ResultColumn.AllOf(name, Span.MADE));
    }
    return relation.columns().stream()
        .<ResultColumn>map(
            known ->
                new ResultColumn.Single(
                    new Column(null, name, Name.of(known.name())), Name.of(known.name())))
        .toList();
  }
}
