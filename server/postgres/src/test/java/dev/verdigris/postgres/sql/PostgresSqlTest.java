package dev.verdigris.postgres.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.verdigris.postgres.sql.command.PostgresCommand;
import dev.verdigris.postgres.sql.command.PostgresCommand.Run;
import dev.verdigris.postgres.sql.command.PostgresCommand.Unsupported;
import dev.verdigris.postgres.sql.schema.Schema;
import dev.verdigris.sql.MalformedSqlException;
import java.util.List;
import org.junit.jupiter.api.Test;

class PostgresSqlTest {
  private static Run run(String text) {
    return (Run) PostgresSql.read(text, Translations.SCHEMA).getFirst();
  }

  private static List<String> sql(String text) {
    return PostgresSql.read(text, Schema.EMPTY).stream()
        .map(command -> ((Run) command).sql())
        .toList();
  }

  private static String unsupportedMessage(String text) {
    return ((Unsupported) PostgresSql.read(text, Schema.EMPTY).getFirst()).message();
  }

  @Test
  void keepsTextOfSqliteStatements() {
    assertThat(sql("select  1; ;INSERT INTO t VALUES ( 'a;b' ) ; -- end"))
        .containsExactly("select  1", "INSERT INTO t VALUES ( 'a;b' )");
    assertThat(sql("SELECT [a b], `c`, x'00' FROM \"t\" WHERE a GLOB '*'"))
        .containsExactly("SELECT [a b], `c`, x'00' FROM \"t\" WHERE a GLOB '*'");
    assertThat(sql("-- ping")).isEmpty();
  }

  @Test
  void usesPostgresNumberingOnlyIfAllParametersAreNumbered() {
    assertThat(sql("UPDATE t SET x = $2 WHERE id = $1"))
        .containsExactly("UPDATE t SET x = ?2 WHERE id = ?1");
    assertThat(sql("UPDATE t SET x = $ts, y = $1 WHERE id = ?"))
        .containsExactly("UPDATE t SET x = $ts, y = $1 WHERE id = ?");
    assertThat(sql("SELECT $0, $1")).containsExactly("SELECT $0, $1");
  }

  @Test
  void ddlKeepsItsTextOrIsRejectedAsPostgresOnly() {
    assertThat(sql("CREATE TABLE IF NOT EXISTS public.t (a text[], b  INT DEFAULT 1)"))
        .containsExactly("CREATE TABLE IF NOT EXISTS t (a text[], b  INT DEFAULT 1)");
    assertThat(unsupportedMessage("CREATE VIEW v AS SELECT now()::date"))
        .contains("must use SQLite syntax");
    assertThat(unsupportedMessage("CREATE TABLE t (a text CHECK (a ~ 'x'))"))
        .contains("must use SQLite syntax");
  }

  @Test
  void ownershipSequenceAndStorageCommandsAreNoOps() {
    for (String statement :
        List.of(
            "ALTER TABLE public.t OWNER TO app",
            "ALTER TABLE IF EXISTS ONLY \"T\" OWNER TO app",
            "ALTER SCHEMA public OWNER TO a",
            "ALTER TABLE ONLY public.t ALTER COLUMN a SET STATISTICS 0",
            "ALTER TABLE ONLY t ALTER a SET STORAGE EXTERNAL",
            "ALTER TABLE public.t CLUSTER ON t_pkey",
            "ALTER TABLE t SET (fillfactor='70')",
            "CREATE SEQUENCE public.t_id_seq AS integer START WITH 1 NO MINVALUE CACHE 1",
            "ALTER SEQUENCE public.t_id_seq OWNED BY public.t.id",
            "DROP SEQUENCE IF EXISTS public.t_id_seq",
            "COMMENT ON TABLE t IS 'a; b'")) {
      assertThat(PostgresSql.read(statement, Schema.EMPTY))
          .singleElement()
          .isInstanceOfSatisfying(
              PostgresCommand.NoOp.class, command -> assertThat(command.remark()).isNotNull());
    }
    assertThat(sql("ALTER TABLE t ALTER COLUMN a SET NOT NULL")).hasSize(1);
  }

  @Test
  void rejectsUnsupportedStatementsWithExplanation() {
    assertThat(unsupportedMessage("LISTEN changes")).contains("POST /v1/subscriptions");
    assertThat(unsupportedMessage("COPY users FROM '/etc/users'")).contains("STDIN");
    assertThat(unsupportedMessage("CREATE TYPE mood AS (level int)"))
        .startsWith("CREATE TYPE supports only enums");
    assertThat(unsupportedMessage("CREATE TEMP TABLE t (a int)"))
        .contains("create a regular table");
    assertThat(unsupportedMessage("UPDATE users SET name = DEFAULT")).contains("DEFAULT");
    assertThat(unsupportedMessage("DO $$ BEGIN END $$"))
        .contains("procedural languages are not supported");
  }

  @Test
  void derivesCommandTags() {
    assertThat(run("WITH a AS (SELECT 1) SELECT * FROM a").tag()).isEqualTo("SELECT");
    assertThat(run("WITH a AS (SELECT 1) DELETE FROM t").tag()).isEqualTo("DELETE");
    assertThat(run("REPLACE INTO t VALUES (1)").tag()).isEqualTo("INSERT");
    assertThat(run("CREATE TABLE t (a)").tag()).isEqualTo("CREATE TABLE");
    assertThat(run("CREATE UNIQUE INDEX i ON t (a)").tag()).isEqualTo("CREATE INDEX");
    assertThat(run("DROP VIEW v").tag()).isEqualTo("DROP VIEW");
    assertThat(run("PRAGMA table_info(t)").tag()).isEqualTo("SELECT");
  }

  @Test
  void errorOffsetsReferToClientText() {
    var failure =
        catchThrowableOfType(
            MalformedSqlException.class,
            () -> PostgresSql.read("SELECT 1; SELECT x::int FRO t", Schema.EMPTY));
    assertThat(failure.message()).isEqualTo("near \"t\": syntax error");
    assertThat(failure.offset()).isEqualTo(28);

    String plain = "SELECT 1; SELECT nope FROM t";
    Run untouched = (Run) PostgresSql.read(plain, Schema.EMPTY).getLast();
    assertThat(untouched.offsets().original(untouched.sql().indexOf("nope")))
        .isEqualTo(plain.indexOf("nope"));

    String postgresOnly = "SELECT 1; SELECT a::text, nope FROM t";
    Run translated = (Run) PostgresSql.read(postgresOnly, Schema.EMPTY).getLast();
    assertThat(translated.offsets().original(translated.sql().indexOf("nope")))
        .isEqualTo(postgresOnly.indexOf("nope"));
    assertThat(translated.offsets().original(translated.sql().indexOf("CAST"))).isEqualTo(-1);
  }

  @Test
  void reportsWhetherStatementUsesCatalogs() {
    assertThat(run("SELECT * FROM users").usesCatalogs()).isFalse();
    assertThat(run("SELECT lower(name), now() FROM users").usesCatalogs()).isFalse();
    assertThat(run("SELECT * FROM pg_class").usesCatalogs()).isTrue();
    assertThat(run("SELECT * FROM information_schema.tables").usesCatalogs()).isTrue();
    assertThat(run("SELECT version()").usesCatalogs()).isTrue();
    assertThat(run("SELECT 'users'::regclass").usesCatalogs()).isTrue();
  }
}
