package dev.verdigris.sql.resolver;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.sql.Bytecode;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.MalformedSqlException;
import dev.verdigris.sql.Node;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Source;
import dev.verdigris.sql.With;
import dev.verdigris.sql.parser.Sql;
import dev.verdigris.sql.resolver.Resolution.ColumnUse;
import dev.verdigris.sqlite.Authorizer.Verdict;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class ResolverTest {
  private static final Connection CONNECTION = Bytecode.openWithTables();
  private static final Catalog CATALOG = new DatabaseCatalog(CONNECTION);

  @AfterAll
  static void close() {
    CONNECTION.close();
  }

  /// Returns the columns that SQLite reports to its authorizer, as `table.column`, apart from those
  /// that the view reads.
  private static Set<String> readsOfSqlite(String sql) {
    var reads = new TreeSet<String>();
    CONNECTION.authorizer((action, table, column, _, view) -> {
      if (action.name().equals("READ") && !"adults".equals(view) && !"".equals(column)) {
        reads.add(table + "." + ("ROWID".equals(column) ? "rowid" : column));
      }
      return Verdict.ALLOW;
    });
    try {
      CONNECTION.prepare(sql).close();
    } finally {
      CONNECTION.authorizer(null);
    }
    return reads;
  }

  /// Returns the columns of tables and functions that the names in a query resolve to.
  private static Set<String> reads(Select select) {
    Resolution resolution = Resolver.resolve(select, CATALOG);
    var columns = new ArrayList<>(select.findAll(Expression.Column.class));
    for (ResultColumn column : select.findAll(ResultColumn.class)) {
      resolution
          .expanded(column)
          .forEach(each -> columns.addAll(each.findAll(Expression.Column.class)));
    }
    var reads = new TreeSet<String>();
    for (ColumnUse use :
        columns.stream().map(resolution::column).filter(Objects::nonNull).toList()) {
      for (Source source : use.sources()) {
        if (source instanceof Source.Table table) {
          reads.add(table.name().folded() + "." + use.name());
        } else if (source instanceof Source.Function function) {
          reads.add(function.name().folded() + "." + use.name());
        }
      }
    }
    return reads;
  }

  static List<String> selects() {
    return Bytecode.statements("selects.txt");
  }

  @ParameterizedTest
  @MethodSource("selects")
  void findsTheColumnsThatSqliteReads(String sql) {
    requireSameReads(sql);
  }

  private static void requireSameReads(String sql) {
    Select select = Sql.parseSelect(sql);
    Set<String> reads = reads(select);
    Set<String> expected = readsOfSqlite(sql);
    for (With.Table common : select.findAll(With.Table.class)) {
      reads.removeIf(read -> read.startsWith(common.name().folded() + "."));
      expected.removeIf(read -> read.startsWith(common.name().folded() + "."));
    }
    // SQLite reports all columns of a parenthesized join and of a table after IN.
    if (!select.contains(
        node -> node instanceof Source.Group || node instanceof Expression.InTable)) {
      expected.stream()
          .filter(read -> !isMergedByStar(select, read))
          .forEach(read -> assertThat(reads).contains(read));
    }
    // SQLite does not report the columns that USING or NATURAL merges.
    if (!sql.contains("USING") && !sql.contains("NATURAL")) {
      assertThat(expected).containsAll(reads);
    }
  }

  /// `*` expands a merged column to one unqualified name, whichever side supplies its value.
  private static boolean isMergedByStar(Select select, String read) {
    Resolution resolution = Resolver.resolve(select, CATALOG);
    return select.findAll(ResultColumn.All.class).stream()
        .flatMap(star -> resolution.expanded(star).stream())
        .anyMatch(column -> read.endsWith("." + column.sql()));
  }

  @Test
  void resolvesRandomQueriesLikeSqlite() {
    int compared = 0;
    for (long seed = 0; seed < 8_000; seed++) {
      String sql = new RandomQueries(new Random(seed)).select(2).sql();
      try {
        CONNECTION.prepare(sql).close();
      } catch (SqliteException rejected) {
        continue;
      }
      compared++;
      try {
        requireSameReads(sql);
      } catch (UnresolvedNameException | AssertionError e) {
        throw new AssertionError("seed " + seed + ": " + sql, e);
      }
    }
    assertThat(compared).isGreaterThan(300);
  }

  private static Resolution resolve(String sql) {
    return Resolver.resolve(Sql.parseSelect(sql), CATALOG);
  }

  /// Returns the origin of each column reference in source order, as `alias.column`, prefixed with
  /// `^` if it is correlated.
  private static List<String> columns(String sql) {
    Select select = Sql.parseSelect(sql);
    Resolution resolution = Resolver.resolve(select, CATALOG);
    var columns = new ArrayList<String>();
    select.walk(node -> {
      if (node instanceof Expression.Column column) {
        ColumnUse use = resolution.column(column);
        columns.add(
            use == null
                ? column.sql()
                : (use.correlated() ? "^" : "")
                    + use.sources().stream().map(ResolverTest::exposedName).collect(joining("+"))
                    + "."
                    + use.name());
      }
      return true;
    });
    return columns;
  }

  private static String exposedName(Source source) {
    return source instanceof Source.Table table
        ? table.exposedName().text()
        : Objects.requireNonNull(source.alias()).text();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      value = {
        "SELECT NAME, U.\"Age\" FROM Users u | u.name, u.age",
        "SELECT name, \"missing\", true FROM users | users.name, \"missing\", true",
        "SELECT oid, u.rowid FROM users u | u.id, u.id",
        "SELECT rowid FROM orgs JOIN kv | orgs.id",
        "SELECT _rowid_ FROM checked | checked.rowid",
        "SELECT age AS name FROM users WHERE name = 1 ORDER BY name | users.age, users.name, name",
        "SELECT age AS a FROM users WHERE a = 1 GROUP BY a HAVING a > 1 | users.age, a, a, a",
        "SELECT (SELECT total FROM orders WHERE user_id = u.id AND age = 1) FROM users u"
            + " | orders.total, orders.user_id, ^u.id, ^u.age",
        "SELECT id FROM users JOIN orgs USING (id) | users+orgs.id",
        "SELECT name, email FROM users NATURAL JOIN orgs | users+orgs.name, users.email",
        "SELECT x, y.x FROM (SELECT age AS x FROM users) y | y.x, y.x, users.age",
        "WITH t(a) AS (SELECT id FROM ids) SELECT a FROM t | ids.id, t.a",
        "SELECT rowid FROM (SELECT rowid FROM ids) x | x.rowid, ids.id",
        "SELECT value, j.key FROM users, json_each(data) j | j.value, j.key, users.data",
        "SELECT called FROM adults | adults.called",
        "SELECT z.total, o.total FROM (orders o JOIN ids) AS z | o.total, o.total",
        "SELECT z.id FROM (orders z JOIN ids) AS z | z.id",
        "SELECT z.id FROM (orders JOIN ids) AS z | orders.id",
      })
  void columnsBelongToTheirSources(String sql, String expected) {
    assertThat(String.join(", ", columns(sql))).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "SELECT * FROM ids, kv | ids.id, kv.k, kv.v, kv.n",
        "SELECT kv.* FROM ids, kv | kv.k, kv.v, kv.n",
        "SELECT * FROM ids JOIN checked ON 1 JOIN (SELECT 1 AS id) USING (id) | id, checked.a",
        "SELECT * FROM generate_series(1, 2) | generate_series.value",
      })
  void expandsStarLikeSqlite(String sql, String expected) {
    Select select = Sql.parseSelect(sql);
    ResultColumn star = ((Select.Plain) select.core()).columns().getFirst();
    assertThat(Resolver.resolve(select, CATALOG).expanded(star).stream().map(Node::sql))
        .containsExactly(expected.split(", "));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "SELECT missing FROM users",
        "SELECT [missing] FROM users",
        "SELECT u.missing FROM users u",
        "SELECT users.id FROM users u",
        "SELECT id FROM users, orgs",
        "SELECT * FROM nowhere",
        "SELECT * FROM main.nowhere",
        "SELECT u.* FROM users",
        "SELECT x.* FROM users u",
        "SELECT id FROM users LIMIT id",
        "SELECT * FROM users JOIN orgs USING (age)",
        "SELECT *",
        "SELECT rowid FROM kv",
        "SELECT id FROM (SELECT id FROM users WHERE u.age = 1), users u",
        "WITH a AS (SELECT * FROM b), b AS (SELECT * FROM a) SELECT * FROM a",
      })
  void rejectsUnresolvedNamesWithSqliteMessage(String sql) {
    String sqliteMessage =
        org.assertj.core.api.Assertions.catchThrowable(() -> CONNECTION.prepare(sql).close())
            .getMessage();
    assertThatThrownBy(() -> resolve(sql))
        .isInstanceOf(UnresolvedNameException.class)
        .hasMessage(sqliteMessage);
  }

  @Test
  void rejectsTooManyColumnsAndTables() {
    var columns = new StringBuilder("WITH t0 AS (SELECT 1 AS a, 2 AS a)");
    for (int i = 1; i < 40; i++) {
      columns.append(", t%d AS (SELECT * FROM t%d, t%2$d)".formatted(i, i - 1));
    }
    assertThatThrownBy(() -> resolve(columns + " SELECT * FROM t39"))
        .isInstanceOf(MalformedSqlException.class)
        .hasMessage("too many columns in result set");

    String tables =
        "SELECT 1 WHERE 1 IN (" + "1 IN ids, ".repeat(Resolver.TABLES_MAX) + "1 IN ids)";
    var ids = new Catalog.Relation("main", List.of("id"), List.of(), null);
    assertThatThrownBy(() -> Resolver.resolve(Sql.parseSelect(tables), (_, _) -> ids))
        .isInstanceOf(MalformedSqlException.class)
        .hasMessageContaining("more than 10000 tables");
  }
}
