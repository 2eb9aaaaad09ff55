package dev.verdigris.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.schema.Ddl;
import dev.verdigris.store.Deadline;
import java.io.StringReader;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;
import org.postgresql.util.ServerErrorMessage;

/// Tests DDL, stored forms and constraint errors in the `postgres` dialect.
class DefinitionsTest {
  private final PostgresNode node = new PostgresNode();
  private final JdbcSession db;

  DefinitionsTest() throws SQLException {
    node.store().setDdlMode(Deadline.NONE, Ddl.CLUSTER);
    db = JdbcSession.open(node, "postgres");
  }

  @AfterEach
  void close() throws SQLException {
    db.close();
    node.close();
  }

  /// Returns what SQLite stores, as HTTP clients see it.
  private List<String> stored(String columns, String table) throws SQLException {
    try (var sqlite = JdbcSession.open(node, "sqlite")) {
      return sqlite.run(
          "SELECT "
              + columns.replaceAll("(\\w+)", "quote($1)")
              + " FROM "
              + table
              + " ORDER BY id");
    }
  }

  private List<String> types(String query) throws SQLException {
    try (Statement statement = db.connection().createStatement()) {
      ResultSetMetaData columns = statement.executeQuery(query).getMetaData();
      var types = new ArrayList<String>();
      for (int i = 1; i <= columns.getColumnCount(); i++) {
        types.add(java.sql.JDBCType.valueOf(columns.getColumnType(i)).getName());
      }
      return types;
    }
  }

  @Test
  void announcesIntegerWidthsOfNewTables() throws SQLException {
    db.run(
        "CREATE TABLE t (id serial PRIMARY KEY, a smallint, b integer, c bigint, d real, e serial)",
        "INSERT INTO t DEFAULT VALUES");
    assertThat(types("SELECT * FROM t"))
        .containsExactly("INTEGER", "SMALLINT", "INTEGER", "BIGINT", "REAL", "BIGINT");
    db.run("ALTER TABLE t ALTER COLUMN id TYPE bigint", "INSERT INTO t DEFAULT VALUES");
    assertThat(types("SELECT id FROM t")).containsExactly("BIGINT");
    assertThat(db.state("CREATE TABLE u (id int PRIMARY KEY, v no_such_point)")).isEqualTo("42704");
    assertThat(db.state("CREATE TABLE u (id int PRIMARY KEY, v tsvector)")).isEqualTo("0A000");
  }

  @Test
  void checkWithLikeOperatorsOfADumpMeansLike() throws SQLException {
    db.run(
        "CREATE TABLE t (id int PRIMARY KEY, s text CHECK (s ~~ 'a\\_%'::text AND s !~~"
            + " '%\\%'::text))",
        "INSERT INTO t VALUES (1, 'a_b')");
    for (String value : List.of("abb", "A_b", "a_%")) {
      assertThat(db.state("UPDATE t SET s = '" + value + "'")).as(value).isEqualTo("23514");
    }
  }

  @Test
  void defaultsHaveStoredForm() throws SQLException {
    db.run(
        """
        CREATE TABLE t (id int PRIMARY KEY, a boolean DEFAULT 't', b text[] DEFAULT '{x}'::text[],
          c timestamptz DEFAULT '2024-01-02T03:04:05.10+02', d date DEFAULT now(),
          e timestamp(0) with time zone DEFAULT CURRENT_TIMESTAMP, f timestamptz DEFAULT now() + interval '2 days')\
        """,
        "INSERT INTO t (id) VALUES (1)");
    assertThat(stored("a, b, c", "t")).containsExactly("1|'[\"x\"]'|'2024-01-02 01:04:05.1'");
    assertThat(stored("d, e, f", "t").getFirst())
        .matches("'[-\\d]{10}'\\|'[-\\d :]{19}'\\|'[-\\d :]{19}(\\.\\d*[1-9])?'");
    assertThat(db.run("SELECT f > now() + interval '47 hours' FROM t")).containsExactly("t");
    assertThat(db.state("ALTER TABLE t ALTER a SET DEFAULT 'maybe'")).isEqualTo("22P02");
    assertThat(db.state("ALTER TABLE t ALTER f SET DEFAULT CURRENT_TIMESTAMP + interval '1 month'"))
        .isEqualTo("0A000");
  }

  @Test
  void defaultKeywordWorksInAnyRow() throws SQLException {
    db.run("CREATE TABLE t (id serial PRIMARY KEY, n bigint DEFAULT 7, s text)");
    assertThat(
            db.run(
                "INSERT INTO t (id, n, s) VALUES (1, 2, DEFAULT), (DEFAULT, DEFAULT, 'x') RETURNING"
                    + " n, s"))
        .containsExactly("2|", "7|x");
    assertThat(db.run("INSERT INTO t VALUES (DEFAULT, DEFAULT), (DEFAULT, DEFAULT) RETURNING n"))
        .containsExactly("7", "7");
    assertThat(db.run("UPDATE t SET n = DEFAULT WHERE id = 1 RETURNING n")).containsExactly("7");
  }

  @Test
  void copyStoresWhatInsertStores() throws Exception {
    db.run(
        "CREATE TABLE t (id int PRIMARY KEY, n numeric(5,2), s varchar(2), j jsonb, at"
            + " timestamptz)",
        "SET TIME ZONE 'Asia/Tokyo'");
    var copy = db.connection().unwrap(PGConnection.class).getCopyAPI();
    copy.copyIn(
        "COPY t FROM STDIN",
        new StringReader("1\t1.005\tab \t{\"b\":1,\"a\":2}\t2024-01-01 09:00\n"));
    assertThat(stored("n, s, j, at", "t"))
        .containsExactly("1.01|'ab'|'{\"a\": 2, \"b\": 1}'|'2024-01-01 00:00:00'");
    assertThatThrownBy(() -> copy.copyIn("COPY t (id, s) FROM STDIN", new StringReader("2\tabc\n")))
        .isInstanceOfSatisfying(
            SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("22001"));
  }

  @Test
  void checksAndGeneratedColumnsUsePostgresMeaning() throws SQLException {
    db.run(
        """
        CREATE TABLE t (id int PRIMARY KEY, a numeric(6,2), b numeric(6,2), s varchar(9), ok boolean,
          part numeric(6,2) GENERATED ALWAYS AS (b / 8) STORED,
          CHECK (t.a + 0.2 <> 0.3), CHECK (s LIKE 'a\\_%'), CHECK (ok = 'yes'),
          CHECK ((s)::text <> ALL ((ARRAY['a_x'::character varying])::text[])))\
        """);
    assertThat(
            db.run(
                "INSERT INTO t (id, a, b, s, ok) VALUES (1, 1, 100, 'a_b', true)",
                "SELECT part = 12.5 FROM t"))
        .containsExactly("t");
    db.run("ALTER TABLE t ADD CHECK (b > 0)");
    for (String change :
        List.of("a = 0.1", "s = 'A_b'", "s = 'abb'", "s = 'a_x'", "ok = false", "b = 0")) {
      assertThat(db.state("UPDATE t SET " + change)).as(change).isEqualTo("23514");
    }
    assertThat(db.state("CREATE TABLE u (id int PRIMARY KEY, a date, b date, CHECK (b - a < 30))"))
        .isEqualTo("0A000");
  }

  @Test
  void generatedIntegerKeepsItsRangeForAllClients() throws SQLException {
    db.run(
        "CREATE TABLE t (id int PRIMARY KEY, n int, g int GENERATED ALWAYS AS (n * 2) STORED)",
        "INSERT INTO t (id, n) VALUES (1, -1073741824)");
    String overflow = "INSERT INTO t (id, n) VALUES (2, 1073741824)";
    try (var sqlite = JdbcSession.open(node, "sqlite")) {
      assertThat(sqlite.state(overflow)).isEqualTo("22003");
      assertThat(db.state(overflow)).isEqualTo("22003");
      assertThat(db.state("ALTER TABLE t ADD s smallint GENERATED ALWAYS AS (n) STORED"))
          .isEqualTo("23000");
      assertThat(db.run("SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adnum = 3"))
          .singleElement()
          .asString()
          .contains("n * 2")
          .doesNotContain("CASE");

      db.run("ALTER TABLE t RENAME n TO m", "ALTER TABLE t ALTER g TYPE bigint");
      sqlite.run("INSERT INTO t (id, m) VALUES (2, 1073741824)");
    }
    assertThat(db.run("SELECT g FROM t ORDER BY id")).containsExactly("-2147483648", "2147483648");
  }

  @Test
  void typeChangeConvertsValues() throws SQLException {
    db.run(
        "CREATE TABLE t (id int PRIMARY KEY, a text, b text, c boolean)",
        "INSERT INTO t VALUES (1, 'yes', '007', true)",
        "ALTER TABLE t ALTER a TYPE boolean USING a::boolean, ALTER b TYPE integer USING length(b),"
            + " ALTER c TYPE text USING c::text");
    assertThat(stored("a, b, c", "t")).containsExactly("1|3|'true'");
    assertThat(db.state("ALTER TABLE t ALTER c TYPE date USING c::date")).startsWith("22");
    assertThat(stored("c", "t")).containsExactly("'true'");
  }

  @Test
  void enumsFollowTheirTypeThroughChanges() throws SQLException {
    db.run(
        "BEGIN",
        "CREATE TYPE \"public\".\"Print\" AS ENUM ('1', 'b', 'B')",
        "CREATE TABLE t (id int PRIMARY KEY, v \"public\".\"Print\" DEFAULT 'b')",
        "COMMIT",
        "ALTER TYPE \"Print\" ADD VALUE 'z' BEFORE 'b'",
        "ALTER TYPE \"Print\" ADD VALUE IF NOT EXISTS 'z'",
        "INSERT INTO t VALUES (1, 'B'), (2, DEFAULT), (3, 'z'), (4, '1')",
        "ALTER TYPE \"Print\" RENAME TO mark");
    assertThat(stored("v", "t")).containsExactly("'B'", "'b'", "'z'", "'1'");
    assertThat(db.state("CREATE TYPE mark AS ENUM ('x')")).isEqualTo("42710");
    db.run(
        "DO 'BEGIN CREATE TYPE mark AS ENUM(''x''); EXCEPTION WHEN duplicate_object THEN null;"
            + " END'");
    assertThat(db.state("DROP TYPE mark")).isEqualTo("2BP01");
    assertThat(
            db.run(
                "DROP TYPE mark CASCADE",
                "DROP TYPE IF EXISTS mark",
                "SELECT * FROM t WHERE id = 1"))
        .containsExactly("1");
  }

  @Test
  void schemasSeparateTablesOfOneName() throws SQLException {
    assertThat(db.state("CREATE TABLE app.t (id int PRIMARY KEY)")).isEqualTo("3F000");
    db.run(
        "CREATE SCHEMA IF NOT EXISTS \"public\"",
        "CREATE SCHEMA IF NOT EXISTS \"app\"",
        "CREATE TABLE t (id int PRIMARY KEY)",
        "CREATE TABLE \"app\".\"t\" (id serial PRIMARY KEY, n int REFERENCES public.t)",
        "CREATE INDEX ON app.t (n)",
        "INSERT INTO t VALUES (5)",
        "INSERT INTO app.t (n) VALUES (5)");
    assertThat(db.run("SELECT t.n, app.t.n FROM app.t")).containsExactly("5|5");
    assertThat(db.state("SET search_path = app, public")).isEqualTo("0A000");
    assertThat(db.state("DROP SCHEMA app")).isEqualTo("2BP01");
    assertThat(db.run("DROP SCHEMA app CASCADE", "SELECT id FROM t")).containsExactly("5");
    assertThat(db.state("SELECT * FROM app.t")).isEqualTo("42P01");
  }

  @Test
  void namesIndexesAndIgnoresStorageParameters() throws SQLException {
    db.run(
        "CREATE UNLOGGED TABLE t (id int PRIMARY KEY, v text) WITH (fillfactor=100)",
        "CREATE INDEX ON t (v) WITH (fillfactor = 70)",
        "CREATE INDEX CONCURRENTLY ON t USING hash (v)",
        "VACUUM ANALYZE t");
    assertThat(db.run("SELECT indexname FROM pg_indexes WHERE indexname LIKE '%idx%' ORDER BY 1"))
        .containsExactly("t_v_idx", "t_v_idx1");
    assertThat(db.state("CREATE INDEX ON t USING gin (v)")).isEqualTo("0A000");
  }

  @Test
  void foldsTheNamesOfAnUnloggedTable() throws SQLException {
    db.run("CREATE UNLOGGED TABLE IF NOT EXISTS T (Id int PRIMARY KEY)");
    assertThat(db.run("SELECT column_name FROM information_schema.columns WHERE table_name = 't'"))
        .containsExactly("id");
  }

  @Test
  void rewrittenFunctionsWithoutArgumentsAreUndefined() throws SQLException {
    String names =
        "array_agg array_length array_upper array_lower array_append date_trunc timezone";
    try (var sqlite = JdbcSession.open(node, "sqlite")) {
      for (String name : names.split(" ", -1)) {
        assertThat(sqlite.state("SELECT " + name + "()")).as(name).isIn("42883", "0A000");
      }
    }
  }

  @Test
  void truncateEmptiesReferencingTablesOnlyOnRequest() throws SQLException {
    db.run(
        "CREATE TABLE a (id int PRIMARY KEY, boss int REFERENCES a ON DELETE RESTRICT)",
        "CREATE TABLE b (id int PRIMARY KEY, a int REFERENCES a ON DELETE SET NULL)",
        "CREATE TABLE c (id int PRIMARY KEY, b int REFERENCES b ON DELETE CASCADE)",
        "INSERT INTO a VALUES (1, NULL), (2, 1)",
        "INSERT INTO b VALUES (1, 1)",
        "INSERT INTO c VALUES (1, NULL)");
    String count =
        "SELECT (SELECT count(*) FROM a), (SELECT count(*) FROM b), (SELECT count(*) FROM c)";
    assertThat(db.state("TRUNCATE a, b")).isEqualTo("0A000");
    assertThat(db.run("BEGIN", "TRUNCATE b, c RESTART IDENTITY", count)).containsExactly("2|0|0");
    assertThat(db.run("ROLLBACK", count)).containsExactly("2|1|1");
    assertThat(db.run("TRUNCATE a CASCADE", count)).containsExactly("0|0|0");
  }

  @Test
  void violationsNameConstraintAndKey() throws SQLException {
    db.run(
        "CREATE TABLE p (id int PRIMARY KEY, email text NOT NULL UNIQUE, age int CHECK (age > 0))",
        "CREATE TABLE c (id int PRIMARY KEY, p int CONSTRAINT owner REFERENCES p)",
        "INSERT INTO p VALUES (1, 'a@x', 1), (2, 'b@x', 1)",
        "INSERT INTO c VALUES (1, 1)");
    assertThat(fields("INSERT INTO p VALUES (3, 'c@x', 1), (4, 'a@x', 1)"))
        .isEqualTo("p null p_email_key Key (email)=(a@x) already exists.");
    assertThat(fields("INSERT INTO p SELECT id, 'z', 1 FROM c"))
        .isEqualTo("p null p_pkey Key (id)=(1) already exists.");
    assertThat(fields("UPDATE p SET email = 'b@x' WHERE id = 1"))
        .isEqualTo("p null p_email_key Key (email)=(b@x) already exists.");
    assertThat(fields("UPDATE p SET email = NULL")).isEqualTo("p email null null");
    assertThat(fields("UPDATE p SET age = 0")).isEqualTo("p null p_age_check null");
    assertThat(fields("INSERT INTO c VALUES (2, 2), (3, 9)"))
        .isEqualTo("c null owner Key (p)=(9) is not present in table \"p\".");
    assertThat(fields("DELETE FROM p"))
        .isEqualTo("c null owner Key (id)=(1) is still referenced from table \"c\".");
    assertThat(db.error("INSERT INTO c VALUES (1, 1)").getMessage())
        .isEqualTo("duplicate key value violates unique constraint \"c_pkey\"");
    assertThat(db.run("SELECT (SELECT count(*) FROM p), (SELECT count(*) FROM c)"))
        .containsExactly("2|1");
  }

  private String fields(String sql) {
    ServerErrorMessage error = db.error(sql);
    return error.getTable()
        + ' '
        + error.getColumn()
        + ' '
        + error.getConstraint()
        + ' '
        + error.getDetail();
  }

  @Test
  void quotedAllIsAnOrdinaryCursorName() throws SQLException {
    db.run(
        "BEGIN",
        "DECLARE \"all\" CURSOR FOR SELECT 1",
        "DECLARE other CURSOR FOR SELECT 2",
        "CLOSE \"all\"");
    assertThat(db.run("FETCH other")).containsExactly("2");
  }

  @Test
  void rebuildKeepsQualifiedCheckAndPartialIndex() throws SQLException {
    db.run(
        "SET verdigris.dialect = sqlite",
        "CREATE TABLE t (id INTEGER PRIMARY KEY, x INTEGER CHECK (t.x > 0), gone BOOLEAN)",
        "CREATE UNIQUE INDEX ON t (x) WHERE NOT gone",
        "INSERT INTO t VALUES (1, 1, 0), (2, 1, 1)",
        "ALTER TABLE t ALTER x SET DEFAULT 1",
        "ALTER TABLE t ALTER x TYPE TEXT");
    assertThat(db.run("SELECT x FROM t")).containsExactly("1", "1");
    assertThat(db.state("UPDATE t SET x = 0 WHERE gone")).isEqualTo("23514");
    assertThat(fields("INSERT INTO t (id, gone) VALUES (3, 0)"))
        .isEqualTo("t null t_x_idx Key (x)=(1) already exists.");
  }
}
