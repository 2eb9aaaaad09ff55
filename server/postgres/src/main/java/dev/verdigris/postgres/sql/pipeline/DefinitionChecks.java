package dev.verdigris.postgres.sql.pipeline;

import dev.verdigris.postgres.sql.command.PostgresCommand;
import dev.verdigris.postgres.sql.command.PostgresCommand.Run;
import dev.verdigris.postgres.sql.command.UnsupportedSqlException;
import dev.verdigris.postgres.sql.schema.ColumnTypes;
import dev.verdigris.postgres.sql.schema.TableConstraints;
import dev.verdigris.postgres.sql.translator.TranslationContext;
import dev.verdigris.postgres.sql.translator.Types;
import dev.verdigris.postgres.sql.typed.Coercions;
import dev.verdigris.postgres.sql.typesystem.CallSpec;
import dev.verdigris.postgres.sql.typesystem.SqlType;
import dev.verdigris.postgres.sql.typesystem.SqlType.Kind;
import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.Command.CreateIndex;
import dev.verdigris.sql.Constraint;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.BinaryOperator;
import dev.verdigris.sql.Expression.Call;
import dev.verdigris.sql.Expression.Column;
import dev.verdigris.sql.Expression.Literal;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Node;
import dev.verdigris.sql.OrderTerm;
import dev.verdigris.sql.RangeGuard;
import dev.verdigris.sql.Rewriter;
import dev.verdigris.sql.parser.Sql;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Builds the SQLite expressions that fail for a row to which SQLite applies a table's stored
/// definitions with another result than PostgreSQL. SQLite's `lower` and `upper` change only ASCII
/// letters, its `->` finds the first of two equal keys, and it ignores the type of a generated column.
public final class DefinitionChecks {
  /// Tests whether another row has the same key once all letters are folded. The index holds the keys
  /// with unfolded non-ASCII letters, so the search extends the prefixes that occur in it by one
  /// character at a time.
  private static final String DUPLICATE_EXISTS =
      """
      octet_length({value}) > length({value}) AND {own condition} AND 1 < (
        WITH RECURSIVE pg_prefix (pg_text, pg_rest) AS (
          SELECT '', pg_fold({function}, {value})
          UNION ALL
          SELECT pg_text || pg_next.value, substr(pg_rest, 2)
          FROM pg_prefix, json_each(pg_spellings({function}, substr(pg_rest, 1, 1))) AS pg_next
          WHERE pg_rest <> '' AND EXISTS (
            SELECT 1 FROM {table} AS pg_other
            WHERE {leading keys} AND {key} >= pg_prefix.pg_text || pg_next.value
              AND {key} <= pg_prefix.pg_text || pg_next.value || char(1114111)))
        SELECT count(*) FROM pg_prefix CROSS JOIN {table} AS pg_other
        WHERE pg_prefix.pg_rest = '' AND {key} = pg_prefix.pg_text AND {other keys})\
      """;

  private static final Pattern PLACEHOLDER = Pattern.compile("\\{([a-z ]+)}");
  private static final Name OTHER = Name.of("pg_other");

  private final CreateTable table;
  private final TranslationContext context;
  private final IntegerRangeChecks ranges;

  public DefinitionChecks(CreateTable table, TranslationContext context) {
    this.table = table;
    this.context = context;
    this.ranges = new IntegerRangeChecks(table);
  }

  /// Returns the checks for a row that a statement has written.
  ///
  /// @param isWritten whether the statement may change a column
  /// @param resolvesConflicts whether it has an `ON CONFLICT` clause
  public List<Expression> ofWrite(Predicate<Name> isWritten, boolean resolvesConflicts) {
    var checks = new ArrayList<Expression>();
    var jsonColumns = new LinkedHashSet<String>();
    for (ColumnDefinition column : table.columns()) {
      for (Constraint constraint : column.constraints()) {
        if (constraint instanceof Constraint.Generated generated && reads(generated, isWritten)) {
          checks.addAll(ofGenerated(column, RangeGuard.removeFrom(generated).value()));
          checks.addAll(ranges.of(generated));
          addJsonColumns(generated, jsonColumns);
        }
      }
    }
    for (TableConstraints.Entry entry : TableConstraints.of(table)) {
      if (entry.constraint() instanceof Constraint.Check check && reads(check, isWritten)) {
        checks.addAll(ofCheck(entry.name(), check));
        checks.addAll(ranges.of(check));
        addJsonColumns(check, jsonColumns);
      }
    }
    for (CreateIndex index : context.schema().indexes(table.name().text())) {
      if (reads(index, isWritten)) {
        if (index.unique() && folds(index)) {
          checks.addAll(ofUniqueIndex(index, resolvesConflicts));
        }
        checks.addAll(ranges.of(index));
        addJsonColumns(index, jsonColumns);
      }
    }
    jsonColumns.forEach(column -> checks.add(ofJson(Name.of(column))));
    return checks;
  }

  /// Returns the queries that apply the checks of a new definition to the existing rows.
  ///
  /// @param added an index, column or `ADD CONSTRAINT` clause, in its stored form
  public List<PostgresCommand> ofExistingRows(Node added) {
    var checks = new ArrayList<>(ranges.of(added));
    var jsonColumns = new LinkedHashSet<String>();
    addJsonColumns(added, jsonColumns);
    jsonColumns.forEach(column -> checks.add(ofJson(Name.of(column))));
    for (Constraint constraint : added.findAll(Constraint.class)) {
      if (constraint instanceof Constraint.Check check) {
        checks.addAll(ofCheck(check.expression().sql(), check));
      } else if (constraint instanceof Constraint.Generated generated
          && added instanceof ColumnDefinition column) {
        checks.addAll(ofGenerated(column, RangeGuard.removeFrom(generated).value()));
      }
    }
    var queries = new ArrayList<PostgresCommand>();
    String from = " FROM " + table.name().sql();
    if (!checks.isEmpty()) {
      queries.add(Run.of("SELECT", "SELECT count(" + RowChecks.all(checks).sql() + ')' + from));
    }
    if (added instanceof CreateIndex index && index.unique() && folds(index)) {
      List<String> keys = keys(index).stream().map(key -> folded(key).sql()).toList();
      Expression where = index.where();
      queries.add(
          Run.of(
              "SELECT",
              "SELECT count(%s) FROM (SELECT 1%s WHERE (%s)%s GROUP BY %s HAVING count(*) > 1)"
                  .formatted(
                      duplicate(index).sql(),
                      from,
                      where == null ? "1" : where.sql(),
                      keys.stream()
                          .map(key -> " AND (" + key + ") IS NOT NULL")
                          .collect(Collectors.joining()),
                      String.join(", ", keys))));
    }
    return queries;
  }

  private List<Expression> ofGenerated(ColumnDefinition column, Expression value) {
    var checks = new ArrayList<Expression>();
    if (folds(value)) {
      checks.add(
          RowChecks.when(
              new Expression.Binary(value, BinaryOperator.IS_NOT, folded(value)),
              RowChecks.fail(
                  UnsupportedSqlException.NOT_SUPPORTED,
                  "generated column \"%s\" cannot change the case of non-ASCII letters; write the value to an ordinary column, or use an index on the expression"
                      .formatted(column.name().text()))));
    }
    SqlType type = ColumnTypes.of(column.type(), context.schema());
    boolean isLimited =
        type.is(Kind.INT2)
            || type.is(Kind.INT4)
            || type.precision() != SqlType.NONE && (type.isString() || type.is(Kind.NUMERIC));
    if (isLimited) {
      SqlType stored =
          type.isInteger() ? SqlType.INT8 : type.isString() ? SqlType.TEXT : type.base();
      checks.add(
          new Coercions(context, new Types(context.schema()))
              .call(
                  CallSpec.SCALAR,
                  "$assign",
                  0,
                  List.of(new Column(null, null, column.name())),
                  List.of(stored),
                  type));
    }
    return checks;
  }

  private static List<Expression> ofCheck(String name, Constraint.Check check) {
    return !folds(check)
        ? List.of()
        : List.of(
            RowChecks.when(
                new Expression.Unary(Expression.UnaryOperator.NOT, folded(check.expression())),
                RowChecks.fail("23514", "CHECK constraint failed: " + name)));
  }

  private Expression ofJson(Name column) {
    return RowChecks.when(
        Sql.parseExpression(
            "EXISTS (SELECT 1 FROM json_tree(%s) GROUP BY fullkey HAVING count(*) > 1)"
                .formatted(new Column(null, table.name(), column).sql())),
        RowChecks.fail(
            UnsupportedSqlException.NOT_SUPPORTED,
            "a key that occurs twice is not supported in json column \"%s\", because an index, constraint or generated column reads it; remove the duplicate, or use jsonb"
                .formatted(column.text())));
  }

  private List<Expression> ofUniqueIndex(CreateIndex index, boolean resolvesConflicts) {
    List<Expression> keys = keys(index);
    Expression where = index.where();
    String condition = where == null ? "1" : '(' + qualified(where, OTHER) + ')';
    var leading = new StringBuilder(condition);
    var others = new StringBuilder(condition);
    Call searched = null;
    for (Expression key : keys) {
      if (searched == null && isFolding(key)) {
        searched = (Call) key;
        continue;
      }
      String equal =
          " AND (%s) = (%s)"
              .formatted(qualified(folded(key), OTHER), qualified(folded(key), table.name()));
      others.append(equal);
      leading.append(searched == null ? equal : "");
    }
    if (searched == null) {
      return List.of();
    }
    Map<String, String> parts =
        Map.of(
            "table", table.name().sql(),
            "function", Literal.text(searched.function().folded()).sql(),
            "value", qualified(searched.arguments().getFirst(), table.name()),
            "key", qualified(searched, OTHER),
            "own condition", where == null ? "1" : '(' + qualified(where, table.name()) + ')',
            "leading keys", leading.toString(),
            "other keys", others.toString());
    String sql =
        PLACEHOLDER
            .matcher(DUPLICATE_EXISTS)
            .replaceAll(
                name -> Matcher.quoteReplacement(Objects.requireNonNull(parts.get(name.group(1)))));
    return List.of(
        RowChecks.when(
            Sql.parseExpression(sql),
            !resolvesConflicts
                ? duplicate(index)
                : RowChecks.fail(
                    UnsupportedSqlException.NOT_SUPPORTED,
                    "ON CONFLICT is not supported for a key of index \"%s\" that differs from an existing one only in the case of non-ASCII letters; look the row up first"
                        .formatted(index.name().text()))));
  }

  /// Has SQLite's wording, from which the server derives the error's details.
  private static Expression duplicate(CreateIndex index) {
    return RowChecks.fail(
        "23505", "UNIQUE constraint failed: index " + Literal.text(index.name().text()).sql());
  }

  private static List<Expression> keys(CreateIndex index) {
    return index.columns().stream().map(OrderTerm::expression).toList();
  }

  /// Adds the `json` columns whose members a definition reads. A `jsonb` value has distinct keys.
  private void addJsonColumns(Node definition, Set<String> names) {
    for (Expression.Binary member : definition.findAll(Expression.Binary.class)) {
      boolean isMember =
          member.operator() == BinaryOperator.JSON
              || member.operator() == BinaryOperator.JSON_VALUE;
      ColumnDefinition column =
          isMember && member.left() instanceof Column read ? table.column(read.name()) : null;
      if (column != null && column.type().equalsIgnoreCase("json")) {
        names.add(column.name().text());
      }
    }
  }

  private static boolean reads(Node definition, Predicate<Name> isWritten) {
    return definition.contains(
        node -> node instanceof Column column && isWritten.test(column.name()));
  }

  private static boolean folds(Node definition) {
    return definition.contains(DefinitionChecks::isFolding);
  }

  private static boolean isFolding(Node node) {
    return node instanceof Call call
        && (call.function().is("lower") || call.function().is("upper"))
        && call.arguments().size() == 1;
  }

  /// Returns an expression in which `lower` and `upper` change all letters.
  private static Expression folded(Expression stored) {
    return Rewriter.replace(
        stored,
        node ->
            node instanceof Call call && isFolding(call)
                ? Expression.call(
                    RowChecks.FOLD,
                    Literal.text(call.function().folded()),
                    folded(call.arguments().getFirst()))
                : null);
  }

  private String qualified(Expression stored, Name qualifier) {
    return Rewriter.replace(
            stored,
            node ->
                node instanceof Column column && table.column(column.name()) != null
                    ? new Column(null, qualifier, column.name())
                    : null)
        .sql();
  }
}
