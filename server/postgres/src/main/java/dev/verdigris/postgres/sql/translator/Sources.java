package dev.verdigris.postgres.sql.translator;

import static dev.verdigris.sql.Expression.call;

import dev.verdigris.postgres.sql.command.PostgresCommand.TypeHint;
import dev.verdigris.postgres.sql.command.UnsupportedSqlException;
import dev.verdigris.postgres.sql.translator.Scope.KnownColumn;
import dev.verdigris.postgres.sql.translator.Scope.Relation;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.BinaryOperator;
import dev.verdigris.sql.Expression.Column;
import dev.verdigris.sql.Expression.Literal;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Source;
import dev.verdigris.sql.Span;
import dev.verdigris.sql.With;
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
  private static final Set<String> CATALOG_SCHEMAS = Set.of("pg_catalog", "information_schema");

  private static final Set<String> CATALOG_TABLE_FUNCTIONS =
      Set.of("pg_get_keywords", "pg_options_to_table");

  private static final Set<String> RECORD_FUNCTIONS =
      Set.of("json_to_record", "jsonb_to_record", "json_to_recordset", "jsonb_to_recordset");

  /// Variants of PostgreSQL's `json_each`. SQLite's `json_each` has a superset of their columns.
  private static final Set<String> JSON_EACH_FUNCTIONS =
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
    Relation query = schema == null ? translator.scope().findCte(table.name()) : null;
    List<KnownColumn> columns = query != null ? query.columns() : translator.columns(name);
    boolean unknown = query == null && columns == null;
    if (schema != null && CATALOG_SCHEMAS.contains(schema.folded())
        || unknown && name.toLowerCase(Locale.ROOT).startsWith("pg_")) {
      translator.markUsesCatalogs();
      columns = CatalogColumns.of(translator.schema(), table);
    }
    translator.scope().add(new Relation(table.exposedName(), query == null ? name : null, columns));
    if (schema == null || !schema.is("public")) {
      return table;
    }
    translator.markChanged();
    return new Source.Table(null, table.name(), table.alias(), table.indexing(), table.span());
  }

  /// Translates a subquery, which cannot reference its sibling sources.
  private Source subselect(Source.Subselect written) {
    Scope scope = translator.scope();
    translator.enter(scope.enclosing());
    Select select = translator.select(written.select());
    translator.enter(scope);
    scope.add(
        new Relation(written.alias(), null, Scope.columns(translator.outputs(select), List.of())));
    return new Source.Subselect(select, written.alias(), written.span());
  }

  // Functions.

  private Source function(Source.Function function) {
    FunctionCall invocation = FunctionCall.of(function);
    Scope scope = translator.scope();
    int usesBefore = scope.uses();
    if (invocation.name().equals("lateral")) {
      return lateral(function, invocation);
    }
    List<Expression> arguments =
        invocation.arguments().stream().map(translator::expression).toList();
    boolean correlated = scope.uses() != usesBefore;
    if (RECORD_FUNCTIONS.contains(invocation.name())
        && invocation.types().size() == invocation.columns().size()) {
      return records(function, invocation, arguments.getFirst(), correlated);
    }
    if (JSON_EACH_FUNCTIONS.contains(invocation.name())) {
      return pairs(function, invocation, arguments, correlated);
    }
    boolean series = invocation.name().equals("generate_series");
    if (series && !correlated && !invocation.ordinality() && areIntegers(arguments)) {
      return invocation.isPlain() && translator.referencesColumn("value")
          ? nativeFunction(function, arguments)
          : series(function.alias(), invocation, arguments);
    }
    List<Expression> arrays = arrays(invocation.name(), arguments);
    if (arrays != null) {
      translator.markChanged();
      return rows(function.alias(), invocation, arrays, correlated);
    }
    KnownFunction known = KnownFunction.of(invocation.name());
    if (known == null || CATALOG_TABLE_FUNCTIONS.contains(invocation.name())) {
      if (known != null) {
        translator.markUsesCatalogs();
      }
      return nativeFunction(function, arguments);
    }
    translator.markChanged();
    return value(function, invocation, arguments);
  }

  private Source nativeFunction(Source.Function function, List<Expression> arguments) {
    Scope scope = translator.scope();
    scope.add(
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
  private Source series(@Nullable Name alias, FunctionCall invocation, List<Expression> arguments) {
    translator.markChanged();
    Name name =
        !invocation.columns().isEmpty()
            ? invocation.columns().getFirst()
            : aliasOf(alias, invocation);
    TypeHint type = types.unify(arguments);
    Expression value =
        types.record(
            new Column(null, null, Name.of("value")), type == TypeHint.UNKNOWN ? Types.INT8 : type);
    return subselect(
        List.of(new ResultColumn.Single(value, name)),
        new Source.Function(null, Name.of(invocation.name()), arguments, null, Span.SYNTHETIC),
        aliasOf(alias, invocation));
  }

  private @Nullable List<Expression> arrays(String name, List<Expression> arguments) {
    if (name.equals("unnest") || name.equals("corro_unnest")) {
      return arguments;
    }
    Expression array = SetReturningFunctions.array(name, arguments, types);
    return array == null ? null : List.of(array);
  }

  /// Translates a scalar function in `FROM` to a one-row table.
  private Source value(
      Source.Function function, FunctionCall invocation, List<Expression> arguments) {
    Expression value = translator.translateCall(new Expression.Call(function.name(), arguments));
    Name name =
        !invocation.columns().isEmpty()
            ? invocation.columns().getFirst()
            : function.alias() == null ? function.name() : function.alias();
    return subselect(
        List.of(new ResultColumn.Single(value, name)),
        null,
        function.alias() == null ? name : function.alias());
  }

  private Source subselect(List<ResultColumn> columns, @Nullable Source from, Name alias) {
    addRelation(alias, columns, false);
    return new Source.Subselect(Select.of(columns, from), alias);
  }

  private Source rows(
      @Nullable Name alias, FunctionCall invocation, List<Expression> arrays, boolean correlated) {
    boolean numbered = translator.referencesColumn("value0");
    var columns = new ArrayList<ResultColumn>();
    for (int i = 0; i < arrays.size(); i++) {
      Name name =
          i < invocation.columns().size()
              ? invocation.columns().get(i)
              : numbered
                  ? Name.of("value" + i)
                  : invocation.name().contains("_array_elements")
                      ? Name.of("value")
                      : alias != null && arrays.size() == 1 ? alias : Name.of(invocation.name());
      TypeHint type = CatalogColumns.element(arrays.get(i), types);
      Expression value =
          SetReturningFunctions.column(correlated ? aliasOf(alias, invocation) : null, i);
      columns.add(new ResultColumn.Single(types.record(value, type), name));
    }
    if (invocation.ordinality()) {
      Name name =
          columns.size() < invocation.columns().size()
              ? invocation.columns().get(columns.size())
              : Name.of("ordinality");
      columns.add(
          new ResultColumn.Single(
              types.record(
                  new Column(null, correlated ? aliasOf(alias, invocation) : null, Name.of("pg_n")),
                  Types.INT8),
              name));
    }
    Source source =
        SetReturningFunctions.rows(arrays, correlated ? aliasOf(alias, invocation) : null);
    return add(aliasOf(alias, invocation), columns, source, correlated);
  }

  /// `jsonb_each(x) AS t (key, value)`
  private Source pairs(
      Source.Function function,
      FunctionCall invocation,
      List<Expression> arguments,
      boolean correlated) {
    translator.markChanged();
    Name alias = aliasOf(function.alias(), invocation);
    var columns = new ArrayList<ResultColumn>();
    for (Name column : List.of(Name.of("key"), Name.of("value"))) {
      Name name =
          columns.size() < invocation.columns().size()
              ? invocation.columns().get(columns.size())
              : column;
      TypeHint type =
          columns.isEmpty() || invocation.name().endsWith("text") ? Types.TEXT : Types.JSONB;
      columns.add(
          new ResultColumn.Single(
              types.record(new Column(null, correlated ? alias : null, column), type), name));
    }
    Source source =
        new Source.Function(
            null, Name.of("json_each"), arguments, correlated ? alias : null, Span.SYNTHETIC);
    return add(alias, columns, source, correlated);
  }

  /// `json_to_recordset(x) AS t (a int, b text)`
  private Source records(
      Source.Function function, FunctionCall invocation, Expression document, boolean correlated) {
    translator.markChanged();
    Expression array =
        invocation.name().endsWith("set") ? document : call("json_array", call("json", document));
    Name alias = aliasOf(function.alias(), invocation);
    Column record = SetReturningFunctions.column(correlated ? alias : null, 0);
    var columns = new ArrayList<ResultColumn>();
    for (Name column : invocation.columns()) {
      Expression member =
          new Expression.Binary(record, BinaryOperator.JSON_VALUE, Literal.text(column.text()));
      columns.add(
          new ResultColumn.Single(
              types.record(member, invocation.types().get(columns.size())), column));
    }
    Source source = SetReturningFunctions.rows(List.of(array), correlated ? alias : null);
    return add(alias, columns, source, correlated);
  }

  private static Name aliasOf(@Nullable Name alias, FunctionCall invocation) {
    return alias == null ? Name.of(invocation.name()) : alias;
  }

  /// Adds a source to the scope. If it is correlated, references to its columns are replaced by
  /// expressions; otherwise, a subquery computes them.
  private Source add(Name alias, List<ResultColumn> columns, Source source, boolean correlated) {
    if (!correlated) {
      return subselect(columns, source, alias);
    }
    addRelation(alias, columns, true);
    return source;
  }

  private void addRelation(Name alias, List<ResultColumn> columns, boolean isReplaced) {
    var known = new ArrayList<KnownColumn>();
    for (ResultColumn column : columns) {
      var single = (ResultColumn.Single) column;
      Expression value = single.expression();
      known.add(
          new KnownColumn(ResultNames.of(single), types.of(value), isReplaced ? value : null));
    }
    translator.scope().add(new Relation(alias, null, known));
  }

  // LATERAL.

  private Source lateral(Source.Function function, FunctionCall invocation) {
    Scope scope = translator.scope();
    int usesBefore = scope.uses();
    var written = (Expression.Subquery) invocation.arguments().getFirst();
    Select select = translator.select(written.select());
    Name alias = function.alias() == null ? Name.of("pg_lateral") : function.alias();
    List<KnownColumn> columns = Scope.columns(translator.outputs(select), invocation.columns());
    translator.markChanged();
    if (scope.uses() == usesBefore) {
      scope.add(new Relation(alias, null, columns));
      return new Source.Subselect(select, alias);
    }
    if (columns == null) {
      throw new UnsupportedSqlException(
          "LATERAL with * is not supported; list the columns explicitly");
    }
    var results = new ArrayList<ResultColumn>();
    for (KnownColumn column : columns) {
      translator.checkLateralColumn(column.type());
      results.add(
          new ResultColumn.Single(
              types.record(
                  new Expression.Binary(
                      SetReturningFunctions.column(alias, 0),
                      BinaryOperator.JSON_VALUE,
                      Literal.integer(results.size())),
                  column.type()),
              Name.of(column.name())));
    }
    return add(
        alias,
        results,
        SetReturningFunctions.rows(List.of(asArray(select, columns.size())), alias),
        true);
  }

  /// Aggregates a query into one array that contains an array per row.
  private static Expression asArray(Select select, int columns) {
    Name name = Name.of("pg_lateral");
    var names = new ArrayList<Name>();
    var values = new Expression[columns];
    for (int i = 0; i < columns; i++) {
      Column column = SetReturningFunctions.column(null, i);
      names.add(column.name());
      values[i] = column;
    }
    var table = new With.Table(name, names, With.Materialized.DEFAULT, select, Span.SYNTHETIC);
    var rows = call("json_group_array", call("json_array", values));
    return new Expression.Subquery(
        Select.of(rows, new Source.Table(null, name, null))
            .withWith(new With(false, List.of(table), Span.SYNTHETIC)));
  }

  // Expansion of `*`.

  /// Expands each `*` that covers columns which are replaced by expressions.
  List<ResultColumn> expanded(List<ResultColumn> columns) {
    boolean plain = translator.scope().relations().stream().noneMatch(Sources::hasReplacedColumns);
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
          throw new UnsupportedSqlException(
              "cannot expand * because a subquery in FROM has no alias; add one");
        }
        if (!(column instanceof ResultColumn.AllOf of && !of.table().is(name))) {
          expanded.addAll(all(relation, name));
        }
      }
    }
    translator.markChanged();
    return expanded;
  }

  private static boolean hasReplacedColumns(Relation relation) {
    return relation.columns() != null
        && !relation.columns().isEmpty()
        && relation.columns().getFirst().replacement() != null;
  }

  private static List<ResultColumn> all(Relation relation, Name name) {
    if (!hasReplacedColumns(relation) || relation.columns() == null) {
      return List.of(new ResultColumn.AllOf(name, Span.SYNTHETIC));
    }
    return relation.columns().stream()
        .<ResultColumn>map(known ->
            new ResultColumn.Single(
                new Column(null, name, Name.of(known.name())), Name.of(known.name())))
        .toList();
  }
}
