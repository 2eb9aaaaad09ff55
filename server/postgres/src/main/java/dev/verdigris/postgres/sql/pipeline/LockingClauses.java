package dev.verdigris.postgres.sql.pipeline;

import dev.verdigris.postgres.sql.command.Locking;
import dev.verdigris.postgres.sql.command.Locking.Policy;
import dev.verdigris.postgres.sql.command.Locking.Strength;
import dev.verdigris.postgres.sql.command.Locking.Target;
import dev.verdigris.postgres.sql.command.UnsupportedSqlException;
import dev.verdigris.postgres.sql.schema.Schema;
import dev.verdigris.postgres.sql.schema.TableConstraints;
import dev.verdigris.postgres.sql.translator.TranslationContext;
import dev.verdigris.sql.Command;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Delete;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.Binary;
import dev.verdigris.sql.Expression.BinaryOperator;
import dev.verdigris.sql.Expression.Call;
import dev.verdigris.sql.Expression.Literal;
import dev.verdigris.sql.From;
import dev.verdigris.sql.Insert;
import dev.verdigris.sql.Join;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Node;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Source;
import dev.verdigris.sql.Span;
import dev.verdigris.sql.Update;
import dev.verdigris.sql.With;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Derives a statement's [Locking].
///
/// Each `SELECT` with a locking clause becomes two queries. One chooses the keys of the rows to
/// lock. The statement itself is restricted to those keys, so it returns only locked rows, and the
/// same ones if its transaction is replayed.
public final class LockingClauses extends StatementRewriter {
  private static final Set<String> AGGREGATES =
      Set.of(
          "count",
          "sum",
          "avg",
          "min",
          "max",
          "total",
          "array_agg",
          "string_agg",
          "group_concat",
          "bool_and",
          "bool_or",
          "every",
          "json_agg",
          "jsonb_agg");

  private final TranslationContext context;
  private final List<Locking.Query> queries = new ArrayList<>();

  /// The common table expressions that are visible at the current position.
  private final List<With.Table> visible = new ArrayList<>();

  private int slots;

  LockingClauses(TranslationContext context) {
    this.context = context;
  }

  /// Returns whether a statement has a locking clause.
  static boolean occurIn(Command command) {
    return command.contains(LockingClauses::isClause);
  }

  private static boolean isClause(Node node) {
    return node instanceof Call call && call.function().text().equals("for update");
  }

  /// Returns the locks of a statement that was passed to [#command].
  Locking locking() {
    return queries.isEmpty() ? Locking.NONE : new Locking.Acquires(queries);
  }

  @Override
  public With with(With with) {
    var tables = new ArrayList<With.Table>();
    for (With.Table table : with.tables()) {
      tables.add(
          super.with(new With(with.recursive(), List.of(table), with.span())).tables().getFirst());
      visible.add(tables.getLast());
    }
    return new With(with.recursive(), tables, with.span());
  }

  @Override
  public Select select(Select written) {
    int outer = visible.size();
    Select select = super.select(written);
    if (select.core() instanceof Select.Plain plain) {
      var clauses = new ArrayList<Call>();
      Expression where = plain.where();
      // The parser has appended the clauses to the condition.
      while (where != null && isClause(where instanceof Binary and ? and.right() : where)) {
        clauses.add((Call) (where instanceof Binary and ? and.right() : where));
        where = where instanceof Binary and ? and.left() : null;
      }
      if (!clauses.isEmpty()) {
        select = locked(select, plain.withWhere(where), clauses);
      }
    }
    visible.subList(outer, visible.size()).clear();
    return select;
  }

  private Select locked(Select select, Select.Plain plain, List<Call> clauses) {
    requireTableRows(select, plain);
    var sources = new LinkedHashMap<Source, Boolean>();
    if (plain.from() != null) {
      collect(plain.from(), false, sources);
    }
    requireListedTables(clauses, sources.keySet());
    var targets = new ArrayList<Target>();
    // Only ORDER BY can refer to the select list, whose functions might have side effects.
    var columns =
        new ArrayList<ResultColumn>(select.orderBy().isEmpty() ? List.of() : plain.columns());
    Select.Plain filtered = plain;
    for (Map.Entry<Source, Boolean> source : sources.entrySet()) {
      List<Call> own =
          clauses.stream().filter(clause -> appliesTo(clause, source.getKey())).toList();
      Source.Table table = own.isEmpty() ? null : lockable(source.getKey());
      if (table == null) {
        continue;
      }
      if (source.getValue()) {
        throw new UnsupportedSqlException(
            "FOR UPDATE cannot be applied to the nullable side of an outer join; list the other"
                + " tables with FOR UPDATE OF");
      }
      Target target = target(table, own);
      Expression key = key(table, context.schema());
      targets.add(target);
      columns.add(new ResultColumn.Single(key, null));
      filtered =
          filtered.andWhere(
              Expression.call(Locking.FILTER_FUNCTION, Literal.integer(target.slot()), key));
    }
    if (!targets.isEmpty()) {
      Select keys =
          select
              .withWith(visible.isEmpty() ? null : new With(true, visible, Span.SYNTHETIC))
              .withCore(filtered.withColumns(columns))
              .withLimit(includingOffset(select.limit()));
      queries.add(new Locking.Query(Pipeline.run(keys, true, context).sql(), targets));
    }
    return select.withCore(filtered);
  }

  private Target target(Source.Table table, List<Call> clauses) {
    return new Target(
        slots++,
        table.name().folded(),
        Collections.max(clauses.stream().map(clause -> Strength.valueOf(word(clause, 0))).toList()),
        Collections.max(clauses.stream().map(clause -> Policy.valueOf(word(clause, 1))).toList()));
  }

  private static String word(Call clause, int index) {
    return ((Expression.Column) clause.arguments().get(index)).name().text();
  }

  /// Returns the tables that a clause lists after `OF`.
  private static List<Name> listed(Call clause) {
    return clause.arguments().stream()
        .skip(2)
        .map(name -> ((Expression.Column) name).name())
        .toList();
  }

  private static boolean appliesTo(Call clause, Source source) {
    return listed(clause).isEmpty()
        || listed(clause).stream().anyMatch(name -> name.is(exposedName(source)));
  }

  private static @Nullable Name exposedName(Source source) {
    return source instanceof Source.Table table ? table.exposedName() : source.alias();
  }

  private static void requireListedTables(List<Call> clauses, Set<Source> sources) {
    for (Call clause : clauses) {
      for (Name name : listed(clause)) {
        if (sources.stream().noneMatch(source -> name.is(exposedName(source)))) {
          throw new UnsupportedSqlException(
              "42P01",
              "relation \"" + name.text() + "\" in FOR UPDATE clause not found in FROM clause");
        }
      }
    }
  }

  /// Rejects a query whose result rows do not correspond to table rows, as PostgreSQL does.
  private static void requireTableRows(Select select, Select.Plain plain) {
    var computes = new boolean[1];
    for (ResultColumn column : plain.columns()) {
      column.walk(node -> {
        computes[0] |=
            node instanceof Call call
                && (call.over() != null
                    || AGGREGATES.contains(call.function().folded())
                    || call.function().is("distinct on"));
        return !(node instanceof Select);
      });
    }
    if (computes[0]
        || !select.arms().isEmpty()
        || plain.distinct()
        || !plain.groupBy().isEmpty()
        || plain.having() != null) {
      throw new UnsupportedSqlException(
          "FOR UPDATE is not allowed with DISTINCT, GROUP BY, UNION, aggregate or window functions;"
              + " lock the rows in a subquery");
    }
  }

  /// @param sources receives each source, and whether an outer join can replace it with NULLs
  private static void collect(From from, boolean isNullable, Map<Source, Boolean> sources) {
    List<Join> joins = from.joins();
    for (int i = 0; i <= joins.size(); i++) {
      Source source = from.sources().get(i);
      boolean isOptional =
          isNullable
              || i > 0 && isOuter(joins.get(i - 1), Join.Kind.LEFT)
              || joins.stream().skip(i).anyMatch(join -> isOuter(join, Join.Kind.RIGHT));
      if (source instanceof Source.Group group) {
        collect(group.from(), isOptional, sources);
      } else {
        sources.put(source, isOptional);
      }
    }
  }

  private static boolean isOuter(Join join, Join.Kind side) {
    return join.kind() == side || join.kind() == Join.Kind.FULL;
  }

  /// Returns null for a source that PostgreSQL does not lock either, or that clients cannot change.
  private Source.@Nullable Table lockable(Source source) {
    Schema schema = context.schema();
    if (source instanceof Source.Function) {
      return null;
    }
    if (source instanceof Source.Table table) {
      String name = table.name().text();
      if (visible.stream().anyMatch(cte -> cte.name().is(name)) || schema.columns(name) == null) {
        return null;
      }
      if (schema.definition(name) != null) {
        return table;
      }
    }
    throw new UnsupportedSqlException(
        "FOR UPDATE cannot lock the rows of a view or subquery; put the clause on a query that"
            + " reads the table itself, or list the tables with FOR UPDATE OF");
  }

  private static Expression key(Source.Table table, Schema schema) {
    CreateTable definition = schema.definition(table.name().text());
    List<Name> key = definition == null ? List.of() : TableConstraints.primaryKey(definition);
    return new Call(
        Name.of(Locking.KEY_FUNCTION),
        (key.isEmpty() ? List.of(Name.of("rowid")) : key)
            .stream()
                .<Expression>map(
                    column -> Expression.column(table.exposedName(), Name.of(column.text())))
                .toList());
  }

  /// PostgreSQL also locks the rows that `OFFSET` skips.
  private static Select.@Nullable Limit includingOffset(Select.@Nullable Limit limit) {
    if (limit == null || limit.offset() == null) {
      return limit;
    }
    return limit.count().equals(Literal.integer(-1))
        ? null
        : new Select.Limit(
            new Binary(bigint(limit.count()), BinaryOperator.PLUS, bigint(limit.offset())), null);
  }

  private static Expression bigint(Expression value) {
    return new Expression.Cast(value, "bigint", Span.SYNTHETIC);
  }

  /// Returns the locks that a statement without locking clauses must wait for.
  static Locking awaitedBy(Command command, TranslationContext context) {
    return switch (command) {
      case Insert insert ->
          new Locking.Awaits(
              insert.table().name().folded(),
              () -> wholeTable(insert.table().name().text(), Strength.NO_KEY_UPDATE, Policy.WAIT));
      case Update update ->
          awaits(
              update.with(),
              update.table(),
              update.from(),
              update.where(),
              Strength.NO_KEY_UPDATE,
              context);
      case Delete delete ->
          awaits(delete.with(), delete.table(), null, delete.where(), Strength.UPDATE, context);
      default -> Locking.NONE;
    };
  }

  private static Locking awaits(
      @Nullable With with,
      Source.Table table,
      @Nullable From others,
      @Nullable Expression where,
      Strength strength,
      TranslationContext context) {
    String name = table.name().folded();
    return new Locking.Awaits(
        name,
        () -> {
          From from =
              others == null
                  ? new From(table)
                  : others.withJoins(
                      Stream.concat(
                              others.joins().stream(),
                              Stream.of(new Join(Join.Kind.INNER, table, null)))
                          .toList());
          var key = new ResultColumn.Single(key(table, context.schema()), null);
          Select keys = new Select(new Select.Plain(List.of(key), from, where)).withWith(with);
          return new Locking.Query(
              Pipeline.run(keys, true, context).sql(),
              List.of(new Target(0, name, strength, Policy.WAIT)));
        });
  }

  /// Returns the query for a lock on all rows of a table.
  public static Locking.Query wholeTable(String table, Strength strength, Policy policy) {
    return new Locking.Query(
        "SELECT " + Literal.text(Locking.WHOLE_TABLE).sql(),
        List.of(new Target(0, Name.folded(table), strength, policy)));
  }
}
