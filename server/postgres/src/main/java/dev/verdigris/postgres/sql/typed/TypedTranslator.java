package dev.verdigris.postgres.sql.typed;

import dev.verdigris.postgres.sql.command.PostgresCommand.TypeHint;
import dev.verdigris.postgres.sql.command.UnsupportedSqlException;
import dev.verdigris.postgres.sql.schema.ColumnTypes;
import dev.verdigris.postgres.sql.schema.StoredViews;
import dev.verdigris.postgres.sql.schema.TableConstraints;
import dev.verdigris.postgres.sql.translator.FunctionCall;
import dev.verdigris.postgres.sql.translator.Scope;
import dev.verdigris.postgres.sql.translator.Scope.KnownColumn;
import dev.verdigris.postgres.sql.translator.Scope.Relation;
import dev.verdigris.postgres.sql.translator.SetReturningFunctions;
import dev.verdigris.postgres.sql.translator.TranslationContext;
import dev.verdigris.postgres.sql.translator.Translator;
import dev.verdigris.postgres.sql.translator.Types;
import dev.verdigris.postgres.sql.translator.UntypedTranslator;
import dev.verdigris.postgres.sql.typesystem.SqlType;
import dev.verdigris.postgres.sql.typesystem.SqlType.Kind;
import dev.verdigris.postgres.sql.typesystem.TypeRules;
import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.Constraint;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.BinaryOperator;
import dev.verdigris.sql.Expression.Column;
import dev.verdigris.sql.Expression.Literal;
import dev.verdigris.sql.From;
import dev.verdigris.sql.HiddenKey;
import dev.verdigris.sql.Join;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Node;
import dev.verdigris.sql.OrderTerm;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Rewriter;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Source;
import dev.verdigris.sql.Span;
import dev.verdigris.sql.With;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Translates a query or DML statement in the `postgres` dialect. The type of every expression is
/// resolved once and selects its operators and casts; a combination without a rule is rejected.
///
/// This class resolves names and `FROM` clauses. [TypedQueries] translates queries, and
/// [TypedExpressions] translates expressions.
public final class TypedTranslator extends Translator {
  private static final Set<String> ROWID = Set.of("rowid", "_rowid_", "oid");

  /// The columns that only SQLite's `json_each` has.
  private static final List<String> SQLITE_EACH_COLUMNS = List.of("atom", "fullkey");

  private static final Pattern JSON_RECORDS = Pattern.compile("(jsonb?)_to_record(set)?");
  private static final Pattern JSON_EACH = Pattern.compile("(jsonb?)_each(_text)?");

  /// The number of views that a statement may read, directly or through other views.
  private static final int VIEWS_MAX = 100;

  final TypedQueries queries;
  private final Coercions coercions;
  private final TypedCalls calls;
  private final TypedExpressions expressions;
  private final IndexedExpressions indexes;
  private int views;

  /// The relations that an outer join may fill with NULLs.
  private final Set<Relation> nullable = Collections.newSetFromMap(new IdentityHashMap<>());

  /// For a query in `FROM`, a value that is NULL only in the rows that an outer join adds.
  private final IdentityHashMap<Relation, Expression> rowMarkers = new IdentityHashMap<>();

  /// The relation of each column reference, by the identity of its name.
  private final IdentityHashMap<Name, Relation> owners = new IdentityHashMap<>();

  private final Set<Expression> aggregates = Collections.newSetFromMap(new IdentityHashMap<>());

  /// The columns that `*` expands to for the source translated last; null if they are unknown.
  private @Nullable List<NamedValue> sourceColumns;

  private int generatedAliases;
  private boolean hasOuterJoin;

  /// A result column before its conversion.
  record NamedValue(String name, Expression value) {}

  public TypedTranslator(TranslationContext context, Node statement) {
    super(context, statement);
    this.coercions = new Coercions(context, types);
    var comparisons = new TypedComparisons(coercions);
    this.calls = new TypedCalls(this, coercions, comparisons);
    this.expressions = new TypedExpressions(this, coercions, comparisons, calls);
    this.queries = new TypedQueries(this, coercions, comparisons, calls);
    this.indexes = new IndexedExpressions(this, coercions);
  }

  // The entry points of the statement's clauses.

  @Override
  public Select select(Select select) {
    return queries.source(select);
  }

  @Override
  protected Select result(Select select) {
    return queries.result(select);
  }

  @Override
  public With with(With with) {
    return queries.with(with);
  }

  @Override
  public Expression expression(Expression expression) {
    return expressions.translate(expression);
  }

  @Override
  protected Expression condition(Expression written) {
    return indexes.condition(written, "WHERE");
  }

  @Override
  public OrderTerm orderTerm(OrderTerm term) {
    return queries.orderTerm(expression(term.expression()), term);
  }

  @Override
  public Select.Limit limit(Select.Limit limit) {
    return queries.limit(limit);
  }

  @Override
  protected Expression assign(Expression value, TypeHint column) {
    return coercions.assign(value, column);
  }

  @Override
  protected Select insertedRows(Select written, List<TypeHint> targets) {
    return queries.stored(written, targets);
  }

  @Override
  public Expression assignment(Expression written, List<TypeHint> targets) {
    if (targets.size() > 1 && written instanceof Expression.Subquery subquery) {
      return new Expression.Subquery(queries.stored(subquery.select(), targets));
    }
    return super.assignment(written, targets);
  }

  @Override
  protected Expression indexExpression(Expression written) {
    var untyped = new UntypedTranslator(context(), written);
    untyped.enter(scope());
    written.findAll(Expression.Parameter.class).forEach(this::expression);
    return untyped.expression(written);
  }

  @Override
  protected List<ResultColumn> returned(List<ResultColumn> written) {
    Relation table = scope().relations().getFirst();
    var columns = new ArrayList<ResultColumn>();
    for (ResultColumn column : written) {
      boolean isStar =
          column instanceof ResultColumn.All
              || column instanceof ResultColumn.AllOf all && all.table().is(table.name());
      if (isStar && table.columns() != null) {
        table.columns().stream()
            .filter(TypedTranslator::isVisible)
            .forEach(known ->
                columns.add(
                    new ResultColumn.Single(
                        new Column(null, null, Name.inQuotes(known.name())), null)));
      } else {
        columns.add(column);
      }
    }
    return columns;
  }

  /// Translates a column of `RETURNING`.
  @Override
  public ResultColumn resultColumn(ResultColumn column) {
    if (!(column instanceof ResultColumn.Single single)) {
      return column;
    }
    Expression value = queries.results.forClient(expression(single.expression()));
    Relation target = scope().relations().getFirst();
    // SQLite accepts only the table's name here.
    Expression withoutAlias =
        Rewriter.replace(
            value,
            node ->
                node instanceof Column reference
                        && reference.table() != null
                        && target.equals(ownerOf(reference))
                        && target.table() != null
                    ? new Column(null, Name.of(target.table()), reference.name())
                    : null);
    return new ResultColumn.Single(types.record(withoutAlias, types.of(value)), null);
  }

  @Override
  protected Expression translateCall(Expression.Call call) {
    return calls.call(call.function().folded(), call, call.arguments());
  }

  // Names.

  Expression column(Column written) {
    KnownColumn known = scope().find(written);
    if (known != null && known.replacement() != null) {
      return replacement(known);
    }
    Name name = written.name();
    if (known == null && written.table() == null && wholeRow(written) != null) {
      throw new UnsupportedSqlException(
          "a whole row is supported only as an argument of JSON functions; list the columns of "
              + name.text());
    }
    Expression aliased = known == null && written.table() == null ? queries.aliased(name) : null;
    if (aliased != null) {
      return aliased;
    }
    // SQLite reads a name in double quotes as a string if there is no such column.
    var strict =
        new Name(
            name.text(),
            name.quotes() == Name.Quotes.DOUBLE ? Name.Quotes.BACKTICK : name.quotes(),
            name.span());
    Name schema = written.schema();
    var column =
        new Column(
            schema != null && schema.is("public") ? null : schema,
            written.table(),
            strict,
            written.span());
    Relation owner = owner(written);
    if (owner != null) {
      owners.put(strict, owner);
    }
    return types.record(
        column,
        owner == null && ROWID.contains(name.folded())
            ? Types.INT8
            : known == null ? TypeHint.UNKNOWN : known.type());
  }

  private Expression replacement(KnownColumn known) {
    return types.record(Objects.requireNonNull(known.replacement()), known.type());
  }

  /// Returns the relation of a column reference as written, or null if it is unknown.
  @Nullable Relation owner(Column column) {
    for (Scope level = scope(); ; level = level.enclosing()) {
      for (Relation relation : level.relations()) {
        if ((column.table() == null || column.table().is(relation.name()))
            && relation.column(column.name()) != null) {
          return relation;
        }
      }
      if (level.enclosing() == level) {
        return null;
      }
    }
  }

  /// Returns the relation of a translated column reference, or null if it is unknown.
  @Nullable Relation ownerOf(Column column) {
    return owners.get(column.name());
  }

  /// Returns whether a translated value is a column that cannot be NULL.
  boolean isNeverNull(Expression value) {
    if (hasOuterJoin
        || !(value instanceof Column column)
        || !(types.of(value) instanceof TypeHint.OfColumn stored)) {
      return false;
    }
    Relation owner = ownerOf(column);
    CreateTable table =
        owner == null || owner.table() == null ? null : schema().definition(stored.table());
    ColumnDefinition declared = table == null ? null : table.column(Name.of(stored.column()));
    return table != null
        && declared != null
        && (declared.has(Constraint.NotNull.class)
            || TableConstraints.primaryKey(table).contains(declared.name()));
  }

  /// Translates the name of a relation to its row as JSON. Returns null for other expressions.
  @Nullable Expression wholeRow(Expression written) {
    if (!(written instanceof Column column)
        || column.table() != null
        || scope().has(column.name())) {
      return null;
    }
    for (Relation relation : scope().relations()) {
      List<NamedValue> columns = column.name().is(relation.name()) ? columnsOf(relation) : null;
      if (columns != null) {
        var members = new ArrayList<Expression>();
        Expression allNull = null;
        for (NamedValue member : columns) {
          members.add(Literal.text(member.name));
          members.add(member.value);
          allNull =
              Expression.and(
                  allNull, new Expression.Binary(member.value, BinaryOperator.IS, Literal.NULL));
        }
        Expression marker = rowMarkers.get(relation);
        if (marker != null) {
          allNull = new Expression.Binary(marker, BinaryOperator.IS, Literal.NULL);
        }
        Expression row =
            coercions.internal("$row", SqlType.JSON, members.toArray(Expression[]::new));
        return !nullable.contains(relation) || allNull == null
            ? row
            : coercions.typed(Expression.when(allNull, Literal.NULL, row), SqlType.JSON);
      }
    }
    return null;
  }

  /// Returns references to the columns of a relation, or null if they are unknown.
  @Nullable List<NamedValue> columnsOf(Relation relation) {
    if (relation.columns() == null) {
      return null;
    }
    var columns = new ArrayList<NamedValue>();
    List<KnownColumn> visible =
        relation.columns().stream().filter(TypedTranslator::isVisible).toList();
    List<String> names = TypedQueries.uniqueNames(visible.stream().map(KnownColumn::name).toList());
    for (KnownColumn known : visible) {
      Name name = Name.inQuotes(names.get(columns.size()));
      owners.put(name, relation);
      columns.add(
          new NamedValue(
              known.name(),
              known.replacement() != null
                  ? replacement(known)
                  : types.record(new Column(null, relation.name(), name), known.type())));
    }
    return columns;
  }

  private static boolean isVisible(KnownColumn column) {
    return !column.name().equals(HiddenKey.COLUMN);
  }

  /// Records a call of an aggregate function.
  Expression.Call aggregated(Expression.Call call) {
    aggregates.add(call);
    queries.markAggregated();
    return call;
  }

  boolean isAggregate(Expression expression) {
    return aggregates.contains(expression);
  }

  /// Adds the rows of a set-returning function in a select list.
  ///
  /// @return the column that replaces the call
  Expression addSet(Expression array, String function) {
    SetReturningFunctions sets = queries.sets();
    if (sets == null) {
      throw new UnsupportedSqlException(
          "the set-returning function " + function + " is not allowed here; move it to FROM");
    }
    boolean returnsArrays = Types.element(types.of(array)) instanceof TypeHint.ArrayOf;
    return returnsArrays ? sets.add(array) : element(sets.add(array), array);
  }

  /// Gives a column of `pg_rows` the element type of its array.
  private Expression element(Expression column, Expression array) {
    SqlType type = coercions.typeOf(array);
    if (!type.is(Kind.ARRAY)) {
      return column;
    }
    return coercions.typed(
        type.requireElement().is(Kind.BYTEA) ? Expression.call("unhex", column) : column,
        type.requireElement());
  }

  // The FROM clause.

  /// Returns what `*` expands to for the `FROM` clause translated last, or null if it is unknown.
  @Nullable List<NamedValue> starColumns() {
    return sourceColumns;
  }

  @Override
  public From from(From from) {
    int leftStart = scope().relations().size();
    boolean isOuter =
        from.joins().stream()
            .anyMatch(join -> join.kind() != Join.Kind.INNER && join.kind() != Join.Kind.CROSS);
    Source first = marked(joinedSource(from.first()), isOuter);
    List<NamedValue> columns = sourceColumns;
    var joins = new ArrayList<Join>();
    boolean followsComma = false;
    for (Join join : from.joins()) {
      if (followsComma && (join.kind() == Join.Kind.RIGHT || join.kind() == Join.Kind.FULL)) {
        throw new UnsupportedSqlException(
            "RIGHT and FULL JOIN are not supported after a comma; put the join in parentheses");
      }
      followsComma |= join.kind() == Join.Kind.INNER && join.condition() == null && !join.natural();
      hasOuterJoin |= join.kind() != Join.Kind.INNER && join.kind() != Join.Kind.CROSS;
      int rightStart = scope().relations().size();
      Source source = marked(joinedSource(join.source()), isOuter);
      List<Relation> relations = scope().relations();
      if (join.kind() == Join.Kind.LEFT || join.kind() == Join.Kind.FULL) {
        nullable.addAll(relations.subList(rightStart, relations.size()));
      }
      if (join.kind() == Join.Kind.RIGHT || join.kind() == Join.Kind.FULL) {
        nullable.addAll(relations.subList(leftStart, rightStart));
      }
      List<Name> merged =
          columns == null || sourceColumns == null
              ? null
              : mergedColumns(columns, join, sourceColumns);
      columns =
          columns == null || sourceColumns == null ? null : joined(columns, join, sourceColumns);
      if (join.natural() && merged != null) { // SQLite would also compare hidden keys
        var using = merged.isEmpty() ? null : new Join.Using(merged, Span.SYNTHETIC);
        joins.add(new Join(join.kind(), source, using));
        continue;
      }
      Join.Condition condition =
          join.condition() instanceof Join.On on
              ? new Join.On(indexes.condition(on.expression(), "JOIN/ON"))
              : join.condition();
      joins.add(join.withSource(source).withCondition(condition));
    }
    sourceColumns = columns;
    return new From(first, joins, from.span());
  }

  /// Adds a row marker to the source translated last, if the statement uses its whole rows. A row of
  /// NULLs could otherwise not be told from a missing row.
  private Source marked(Source source, boolean isInOuterJoin) {
    if (!isInOuterJoin || source instanceof Source.Group) {
      return source;
    }
    Relation relation = scope().relations().getLast();
    Name name = relation.name();
    if (name == null
        || relation.table() != null
        || relation.columns() == null
        || !referencesColumn(name.folded())) {
      return source;
    }
    if (source instanceof Source.Function function) {
      if (function.name().is(SetReturningFunctions.FUNCTION)) {
        rowMarkers.put(relation, new Column(null, name, Name.of("pg_n")));
      }
      return source;
    }
    Name marker = Name.of("pg_present");
    rowMarkers.put(relation, new Column(null, name, marker));
    List<ResultColumn> columns =
        List.of(
            new ResultColumn.All(Span.SYNTHETIC),
            new ResultColumn.Single(Literal.integer(1), marker));
    return new Source.Subselect(Select.of(columns, source), name);
  }

  /// Translates a source in `FROM`, and replaces a view of this dialect with its query.
  private Source joinedSource(Source written) {
    if (!(written instanceof Source.Table table)
        || (table.schema() == null
            ? scope().findCte(table.name()) != null
            : !table.schema().is("public"))) {
      return source(written);
    }
    String definition = schema().view(table.name().text());
    Select query = definition == null ? null : StoredViews.query(definition);
    if (query == null) {
      return source(written);
    }
    if (++views > VIEWS_MAX) {
      throw new UnsupportedSqlException(
          "54001",
          "the statement reads more than " + VIEWS_MAX + " views, or a view that reads itself");
    }
    Scope outer = enter(new Scope(null));
    for (Source.Table read : query.findAll(Source.Table.class)) {
      if (!read.name().is("pg_view") && outer.findCte(read.name()) != null) {
        throw new UnsupportedSqlException(
            "the WITH query \""
                + read.name().text()
                + "\" has the name of a table that the view \""
                + table.name().text()
                + "\" reads; rename the WITH query");
      }
    }
    Select translated = select(query);
    enter(outer);
    var relation =
        new Relation(table.exposedName(), null, Scope.columns(outputs(translated), List.of()));
    outer.add(relation);
    sourceColumns = columnsOf(relation);
    return new Source.Subselect(translated, table.exposedName());
  }

  private static List<Name> mergedColumns(
      List<NamedValue> left, Join join, List<NamedValue> right) {
    if (!join.natural()) {
      return join.condition() instanceof Join.Using using ? using.columns() : List.of();
    }
    return left.stream()
        .map(column -> Name.of(column.name))
        .filter(name -> right.stream().anyMatch(column -> name.is(column.name)))
        .toList();
  }

  /// Returns the columns of a join. Those that it merges come first.
  private List<NamedValue> joined(List<NamedValue> left, Join join, List<NamedValue> right) {
    var rest = new ArrayList<>(left);
    var rightRest = new ArrayList<>(right);
    var columns = new ArrayList<NamedValue>();
    for (Name name : mergedColumns(left, join, right)) {
      NamedValue one = take(rest, name);
      NamedValue other = take(rightRest, name);
      List<Expression> both = List.of(one.value, other.value);
      SqlType type = coercions.common(both, "JOIN/USING");
      if (!type.isInteger()
          && !type.isString()
          && !type.is(Kind.DYNAMIC)
          && !both.stream().allMatch(value -> comparesAsStored(value, type))) {
        throw new UnsupportedSqlException(
            "USING and NATURAL are not supported for column \""
                + name.text()
                + "\" of type "
                + type.sqlName()
                + "; use ON");
      }
      columns.add(
          switch (join.kind()) {
            case RIGHT -> other;
            case FULL ->
                new NamedValue(one.name, calls.call("coalesce", Expression.call("coalesce"), both));
            case INNER, CROSS, LEFT -> one;
          });
    }
    columns.addAll(rest);
    columns.addAll(rightRest);
    return columns;
  }

  private boolean comparesAsStored(Expression value, SqlType type) {
    return coercions.typeOf(value).name().equals(type.name())
        && (!TypeRules.needsCollation(type)
            || type.is(Kind.NUMERIC) && coercions.isStoredColumn(value));
  }

  private static NamedValue take(List<NamedValue> columns, Name name) {
    for (int i = 0; i < columns.size(); i++) {
      if (name.is(columns.get(i).name)) {
        return columns.remove(i);
      }
    }
    throw new UnsupportedSqlException(
        "42703",
        "column \"" + name.text() + "\" specified in USING clause does not exist in both tables");
  }

  @Override
  public Source source(Source written) {
    Source source = written instanceof Source.Function function ? setSource(function) : null;
    if (source == null) {
      boolean needsAlias = written instanceof Source.Subselect && written.alias() == null;
      source =
          super.source(
              needsAlias
                  ? new Source.Subselect(
                      ((Source.Subselect) written).select(),
                      Name.of("pg_query_" + ++generatedAliases))
                  : written);
    }
    if (!(written instanceof Source.Group)) {
      sourceColumns = columnsOf(scope().relations().getLast());
      indexes.add(scope().relations().getLast());
    }
    return source;
  }

  @Override
  protected void checkLateralColumn(TypeHint type) {
    if (coercions.typeOf(type).is(Kind.BYTEA)) {
      throw new UnsupportedSqlException(
          "a LATERAL subquery cannot return bytea; return encode(value, 'hex') instead");
    }
  }

  /// Translates a typed set-returning function. Returns null for other functions.
  private @Nullable Source setSource(Source.Function function) {
    String name = function.name().folded();
    var records = JSON_RECORDS.matcher(name);
    if (records.matches()) {
      return records(
          function,
          records.group(1).equals("json") ? SqlType.JSON : SqlType.JSONB,
          records.group(2) != null);
    }
    var each = JSON_EACH.matcher(name);
    if (!each.matches() && !calls.returnsSet(name)) {
      return null;
    }
    FunctionCall written = FunctionCall.of(function);
    List<Name> aliases = written.columns();
    boolean hasOrdinality = written.ordinality();
    int usesBefore = scope().uses();
    List<Expression> arguments = written.arguments().stream().map(this::expression).toList();
    List<SqlType> given = coercions.typesOf(arguments);
    boolean isUntyped = given.stream().noneMatch(type -> type.isJson() || type.is(Kind.ARRAY));
    boolean isInSqlite =
        name.equals("json_each")
                && (isUntyped
                    || given.size() > 1
                    || SQLITE_EACH_COLUMNS.stream().anyMatch(this::referencesColumn))
            || name.equals("unnest") && isUntyped
            || name.equals("generate_series")
                && !hasOrdinality
                && scope().uses() == usesBefore
                && given.stream().allMatch(type -> type.isInteger() || type.is(Kind.UNKNOWN))
                && arguments.stream()
                    .noneMatch(value ->
                        value instanceof Literal step
                            && step.text().equals("0")
                            && value == arguments.getLast());
    if (isInSqlite) {
      return null; // streams its rows, or has untyped ones
    }
    Name alias = function.alias() == null ? function.name() : function.alias();
    List<Expression> arrays;
    List<String> names;
    if (each.matches()) {
      List<Expression> document =
          arguments.stream()
              .map(value ->
                  coercions.cast(
                      value, each.group(1).equals("json") ? SqlType.JSON : SqlType.JSONB))
              .toList();
      arrays =
          List.of(
              calls.resolved(each.group(1) + "_object_keys", document),
              calls.resolved(each.group(2) == null ? "$values" : "$values_text", document));
      names = List.of("key", "value");
    } else {
      arrays =
          name.equals("unnest")
              ? arguments.stream().map(array -> calls.resolved(name, List.of(array))).toList()
              : List.of(calls.resolved(name, arguments));
      names =
          Collections.nCopies(
              arrays.size(),
              name.contains("_array_elements")
                  ? "value"
                  : arrays.size() == 1 ? alias.text() : name);
    }
    var columns = new ArrayList<KnownColumn>();
    for (int i = 0; i < arrays.size() + (hasOrdinality ? 1 : 0); i++) {
      Expression value =
          i < arrays.size()
              ? element(SetReturningFunctions.column(alias, i), arrays.get(i))
              : coercions.typed(new Column(null, alias, Name.of("pg_n")), SqlType.INT8);
      columns.add(
          new KnownColumn(
              i < aliases.size()
                  ? aliases.get(i).text()
                  : i < names.size() ? names.get(i) : "ordinality",
              types.of(value),
              value));
    }
    scope().add(new Relation(alias, null, columns));
    return SetReturningFunctions.rows(arrays, alias);
  }

  /// Translates `json_to_recordset(x) AS t (a int, b text)` and its variants.
  private Source records(Source.Function function, SqlType json, boolean isSet) {
    List<Expression> written = function.arguments();
    if (written.size() != 2
        || !(written.getLast() instanceof Expression.Call definitions
            && definitions.function().is("as"))
        || !definitions.arguments().stream().allMatch(Expression.Cast.class::isInstance)) {
      throw new UnsupportedSqlException(
          "42601",
          function.name().text()
              + " requires one argument and column definitions, such as AS t (a int)");
    }
    Expression document = coercions.cast(expression(written.getFirst()), json);
    Expression array =
        isSet
            ? calls.resolved(json.name() + "_array_elements", List.of(document))
            : coercions.internal("$array", json.array(), document);
    Name alias = function.alias() == null ? function.name() : function.alias();
    Expression row = element(SetReturningFunctions.column(alias, 0), array);
    var columns = new ArrayList<KnownColumn>();
    for (Expression each : definitions.arguments()) {
      var definition = (Expression.Cast) each;
      Name name = ((Column) definition.operand()).name();
      SqlType type = ColumnTypes.named(definition.type(), schema());
      if (type == null) {
        throw new UnsupportedSqlException(
            "type \""
                + definition.type()
                + "\" does not exist or is not supported; use text instead");
      }
      List<Expression> member =
          List.of(row, coercions.typed(Literal.text(TableConstraints.text(name)), SqlType.TEXT));
      Expression text = calls.resolved("->>", member);
      // A cast from a value without a type also reads an array from JSON.
      Expression value =
          type.isJson()
              ? coercions.typed(
                  Expression.call("nullif", calls.resolved("->", member), Literal.text("null")),
                  json)
              : type.is(Kind.ARRAY) ? Expression.call("coalesce", text, Literal.NULL) : text;
      value = coercions.cast(value, type);
      columns.add(new KnownColumn(TableConstraints.text(name), types.of(value), value));
    }
    scope().add(new Relation(alias, null, columns));
    return SetReturningFunctions.rows(List.of(array), alias);
  }
}
