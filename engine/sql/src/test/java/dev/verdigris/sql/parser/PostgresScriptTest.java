package dev.verdigris.sql.parser;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.sun.management.ThreadMXBean;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.MalformedSqlException;
import dev.verdigris.sql.MalformedSqlException.Code;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PostgresScriptTest {
  private static PostgresScript script(String sql) {
    var script = new PostgresScript(sql);
    script.usePostgresPrecedence(true);
    return script;
  }

  private static MalformedSqlException error(String sql) {
    return catchThrowableOfType(MalformedSqlException.class, () -> script(sql).command());
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = "=>",
      quoteCharacter = '§',
      textBlock =
          """
          SELECT a[:2] => near ":2": syntax error => 9
          SELECT 1::int[ => incomplete input => 14
          SELECT ARRAY[1 2] => near "2": syntax error => 15
          SELECT position('a', b) => near ",": syntax error => 19
          SELECT extract(year a) => near "a": syntax error => 20
          SELECT a = ANY (1 => incomplete input => 17
          SELECT $x$abc => unrecognized token: "$x$abc" => 7
          SELECT E'a\\' => unrecognized token: "E'a\\'" => 7
          SELECT $ => unrecognized token: "$" => 7
          SELECT 1 FETCH FIRST 2 ONLY => near "ONLY": syntax error => 23
          SELECT 1 FOR NO UPDATE => near "NO": syntax error => 13
          SELECT $250001 => variable number must be between ?1 and ?250000 => 7
          ALTER TABLE t ALTER a ADD GENERATED ALWAYS AS (1) => only IDENTITY can be added to a column => 26
          ALTER TABLE t ALTER a SET GENERATED NEVER => near "NEVER": syntax error => 36
          ALTER TABLE t RENAME a TO b, DROP c => near ",": syntax error => 27
          """)
  void reportsMessageAndOffsetOfSyntaxError(String sql, String message, int offset) {
    assertThat(error(sql))
        .hasMessage(message)
        .extracting(MalformedSqlException::offset)
        .isEqualTo(offset);
  }

  @Test
  void rejectsInputBeyondItsLimits() {
    assertThat(error("SELECT 1" + " FOR UPDATE".repeat(65)))
        .hasMessage("a query may have at most 64 locking clauses");
    assertThat(error(";".repeat(PostgresScript.TOKENS_MAX + 1)).code()).isEqualTo(Code.TOO_LARGE);
    assertThat(error("SELECT 1" + "::int".repeat(Sql.DEPTH_MAX)).code()).isEqualTo(Code.TOO_LARGE);
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = "=>",
      quoteCharacter = '§',
      textBlock =
          """
          SELECT b'101' => bit strings are not supported
          CREATE INDEX i ON t USING gin (a) => gin indexes are not supported
          CREATE UNIQUE INDEX i ON t (a) NULLS NOT DISTINCT => NULLS NOT DISTINCT is not supported
          CREATE TABLE t (a int) PARTITION BY RANGE (a) => partitioning and inheritance are not supported
          """)
  void explainsValidSyntaxThatCannotRun(String sql, String reason) {
    var script = script(sql + "; SELECT 1");
    script.command();
    assertThat(script.unsupportedReason()).startsWith(reason);
    script.command();
    assertThat(script.unsupportedReason()).isNull();
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = "=>",
      quoteCharacter = '§',
      textBlock =
          """
          a::double precision => "::"(a, 'double precision')
          a::pg_catalog.numeric(5,2)[3][] => "::"(a, 'numeric(5, 2)[]')
          a::app.mood[] => "::"(a, '"app.mood"[]')
          a::timestamp(3) with time zone => "::"(a, 'timestamp(3) with time zone')
          date '2024-01-02' => "::"('2024-01-02', 'date')
          interval '3' day => "::"('3 day', 'interval')
          interval '1:30' hour to minute => "::"('1:30', 'interval hour to minute')
          ARRAY[[1], [2]] => "array[]"("array[]"(1), "array[]"(2))
          ARRAY(SELECT 1) => "array()"((SELECT 1))
          a[1] => "[]"(a, 1)
          (a).b => "."(a, 'b')
          2 * a ^ 3 => 2 * "^"(a, 3)
          a !~* b => "!~*"(a, b)
          a ~~* b => "~~*"(a, b)
          a @> b AND a <@ b AND a && b => "@>"(a, b) AND "<@"(a, b) AND "&&"(a, b)
          a #>> b #- c => "#-"("#>>"(a, b), c)
          a ?| b => "?|"(a, b)
          a OPERATOR(pg_catalog.~~) b => "~~"(a, b)
          a OPERATOR(pg_catalog.!=) b => a <> b
          a NOT ILIKE b ESCAPE c => NOT "~~*"(a, b, c)
          a SIMILAR TO b => "similar to"(a, b)
          a LIKE ANY (b) => "~~ any"(a, b)
          a != ALL (b) => "<> all"(a, b)
          a = ANY (SELECT 1) => a IN (SELECT 1)
          a < ALL (SELECT 1) => "< all"(a, "array()"((SELECT 1)))
          a IS NOT UNKNOWN => a IS NOT NULL
          a AT TIME ZONE 'UTC' => timezone('UTC', a)
          a COLLATE pg_catalog."default" => a
          pg_catalog.lower(a) => lower(a)
          extract(YEAR FROM a) => extract('year', a)
          position(a IN b) => position(a, b)
          substring(a FOR 2) => substring(a, 1, 2)
          substring(a FROM 2 FOR 3) => substring(a, 2, 3)
          overlay(a PLACING b FROM 1 FOR 2) => overlay(a, b, 1, 2)
          trim(LEADING 'x' FROM a) => ltrim(a, 'x')
          trim(TRAILING FROM a) => rtrim(a)
          ROW(1, 2) => (1, 2)
          """)
  void representsPostgresExpressionsAsCalls(String written, String tree) {
    var script = script("SELECT " + written);
    assertThat(script.command().findAll(Expression.class).getFirst().sql()).isEqualTo(tree);
    assertThat(script.usedPostgresOnlySyntax()).isTrue();
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = "=>",
      quoteCharacter = '§',
      textBlock =
          """
              TABLE t => SELECT * FROM t
              (SELECT 1) UNION (SELECT 2) => SELECT * FROM (SELECT 1) UNION SELECT * FROM (SELECT 2)
              SELECT DISTINCT ON (a) b FROM ONLY t => SELECT "distinct on"(a), b FROM t
              SELECT a FROM t OFFSET 2 ROWS FETCH FIRST ROW ONLY => SELECT a FROM t LIMIT 1 OFFSET 2
              SELECT a FROM t LIMIT ALL => SELECT a FROM t LIMIT -1
              SELECT a FROM t FOR KEY SHARE OF t SKIP LOCKED => SELECT a FROM t WHERE "for update"(KEY_SHARE, SKIP_LOCKED, t)
              SELECT a FROM App.T => SELECT a FROM "app.t" AS T
              SELECT a FROM t AS u (a) => SELECT a FROM (WITH u(a) AS (SELECT * FROM t) SELECT * FROM u) AS u
              SELECT a FROM LATERAL (SELECT 1) u (a) => SELECT a FROM lateral((SELECT 1), "as"(a)) AS u
              SELECT a FROM f(1) WITH ORDINALITY u (a int, n) => SELECT a FROM f(1, "with ordinality"(), "as"(CAST(a AS int), n)) AS u
              DELETE FROM t x USING u WHERE x.a = u.a => DELETE FROM t AS x WHERE EXISTS (SELECT 1 FROM u WHERE x.a = u.a)
              INSERT INTO t VALUES (DEFAULT) ON CONFLICT ON CONSTRAINT k DO NOTHING => INSERT INTO t VALUES ("default"()) ON CONFLICT ("on constraint"(k)) DO NOTHING
              CREATE TABLE T (Id int GENERATED ALWAYS AS IDENTITY (START 5)) WITH (fillfactor = 9) => CREATE TABLE t (id int GENERATED BY DEFAULT AS IDENTITY)
              CREATE UNLOGGED TABLE t (a int) => CREATE TABLE t (a int)
          CREATE INDEX CONCURRENTLY i ON public.t USING btree (a) INCLUDE (b) TABLESPACE s => CREATE INDEX i ON t (a)
              ALTER TABLE IF EXISTS ONLY t ADD IF NOT EXISTS a int, DROP IF EXISTS b CASCADE => ALTER TABLE IF EXISTS t ADD COLUMN IF NOT EXISTS a int, DROP COLUMN IF EXISTS b
              ALTER TABLE t ALTER a SET DATA TYPE text USING a, ALTER a DROP IDENTITY IF EXISTS => ALTER TABLE t ALTER COLUMN a TYPE text, ALTER COLUMN a DROP DEFAULT
              ALTER TABLE t ALTER a SET DEFAULT 1, ALTER b SET GENERATED BY DEFAULT => ALTER TABLE t ALTER COLUMN a SET DEFAULT 1, ALTER COLUMN b SET GENERATED BY DEFAULT
              ALTER TABLE t ADD CONSTRAINT k UNIQUE (a) NOT VALID => ALTER TABLE t ADD CONSTRAINT k UNIQUE (a)
              ALTER TABLE t RENAME CONSTRAINT a TO b => ALTER TABLE t RENAME CONSTRAINT a TO b
              ALTER INDEX IF EXISTS i RENAME TO j => ALTER INDEX IF EXISTS i RENAME TO j
              DROP TABLE IF EXISTS a, b CASCADE => DROP TABLE IF EXISTS a, b CASCADE
          """)
  void representsPostgresClausesInTheSqliteTree(String written, String tree) {
    assertThat(script(written).command().sql()).isEqualTo(tree);
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = "=>",
      quoteCharacter = '§',
      textBlock =
          """
          'it''s' => it's
          N'a' => a
          $tag$a$$b$tag$ => a$$b
          E'\\101\\x42\\u0043\\U00000044\\q\\'' => ABCDq'
          E'\\xZ''' => xZ'
          U&'\\0061\\+000062\\\\''' => ab\\'
          """)
  void decodesStringLiterals(String literal, String value) {
    assertThat(script(literal).value()).isEqualTo(value);
  }

  @ParameterizedTest
  @CsvSource({"SELECT 1::, a., int", "SELECT 1, ' UNION SELECT 1 FOR UPDATE', ''"})
  void rejectsChainThatWouldOverflowTheStack(String before, String link, String after) {
    assertThat(error(before + link.repeat(50_000) + after).code()).isEqualTo(Code.TOO_LARGE);
  }

  @ParameterizedTest
  @CsvSource({
    "int, ' unsigned_integer', ''",
    "int, [], ''",
    "timestamp, '    ', x (1) WITH TIME ZONE"
  })
  void parsesLongTypeNameInLinearTime(String before, String part, String after) {
    bytesToParse(before, part, after); // loads the classes
    long small = bytesToParse(before, part.repeat(1_000), after);
    long large = bytesToParse(before, part.repeat(10_000), after);

    // Copying the name once for each part would take a hundred times as much.
    assertThat(large).isLessThan(20 * small);
  }

  /// Returns the bytes that parsing a column of this type allocates.
  private long bytesToParse(String before, String middle, String after) {
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    String statement = "CREATE TABLE t (a " + before + middle + after + ")";
    long start = threads.getCurrentThreadAllocatedBytes();
    String printed = script(statement).command().sql();
    long allocated = threads.getCurrentThreadAllocatedBytes() - start;
    assertThat(printed).contains(middle);
    return allocated;
  }

  @Test
  void namedParameterInLaterStatementOfTriggerIsNotReadAsNumber() {
    String trigger = "CREATE TRIGGER r AFTER DELETE ON t BEGIN SELECT 1; SELECT $name; END";
    assertThat(script(trigger).command().sql()).startsWith("CREATE TRIGGER r");
  }

  @Test
  void readsOtherStatementsTokenByToken() {
    var script = script("LOCK public.A, \"S\".b IN -5 int[] x = $1; END");
    assertThat(script.word(0)).isEqualTo("LOCK");
    script.skip(1);
    assertThat(script.list(script::qualifiedName)).containsExactly("a", "S.b");
    assertThatThrownBy(() -> script.expect("ON")).hasMessage("near \"IN\": syntax error");
    script.expect("IN");
    assertThat(script.isNumber()).isTrue();
    assertThat(script.value()).isEqualTo("-5");
    assertThat(script.type()).isEqualTo("int[]");
    assertThatThrownBy(script::end).hasMessage("near \"x\": syntax error");
    assertThat(script.rest()).isEqualTo("x = ?1");
    script.end();
    assertThat(script.is("END")).isTrue();
  }
}
