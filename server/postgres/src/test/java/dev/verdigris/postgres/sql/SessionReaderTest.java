package dev.verdigris.postgres.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.postgres.sql.command.PostgresCommand;
import dev.verdigris.postgres.sql.command.PostgresCommand.Begin;
import dev.verdigris.postgres.sql.command.PostgresCommand.Commit;
import dev.verdigris.postgres.sql.command.PostgresCommand.Deallocate;
import dev.verdigris.postgres.sql.command.PostgresCommand.Discard;
import dev.verdigris.postgres.sql.command.PostgresCommand.Release;
import dev.verdigris.postgres.sql.command.PostgresCommand.Reset;
import dev.verdigris.postgres.sql.command.PostgresCommand.Rollback;
import dev.verdigris.postgres.sql.command.PostgresCommand.RollbackTo;
import dev.verdigris.postgres.sql.command.PostgresCommand.Savepoint;
import dev.verdigris.postgres.sql.command.PostgresCommand.Set;
import dev.verdigris.postgres.sql.command.PostgresCommand.SetTransaction;
import dev.verdigris.postgres.sql.command.PostgresCommand.Show;
import dev.verdigris.postgres.sql.schema.Schema;
import org.junit.jupiter.api.Test;

class SessionReaderTest {
  private static void assertParses(String sql, PostgresCommand... commands) {
    assertThat(PostgresSql.read(sql, Schema.EMPTY)).as(sql).containsExactly(commands);
  }

  @Test
  void parsesAllFormsOfBeginCommitAndRollback() {
    assertParses("BEGIN", new Begin(null, null));
    assertParses(
        "begin immediate; START TRANSACTION", new Begin(null, null), new Begin(null, null));
    assertParses("BEGIN READ ONLY", new Begin(true, null));
    assertParses(
        "begin isolation level read committed read write not deferrable",
        new Begin(false, "read committed"));
    assertParses(
        "START TRANSACTION ISOLATION LEVEL SERIALIZABLE, READ ONLY, DEFERRABLE",
        new Begin(true, "serializable"));
    assertParses(
        "COMMIT; END; COMMIT WORK AND CHAIN; COMMIT AND NO CHAIN",
        new Commit(false),
        new Commit(false),
        new Commit(true),
        new Commit(false));
    assertParses(
        "ROLLBACK; ABORT TRANSACTION; ROLLBACK AND CHAIN",
        new Rollback(false),
        new Rollback(false),
        new Rollback(true));
  }

  @Test
  void foldsSavepointNamesLikePostgres() {
    assertParses(
        "SAVEPOINT \"_Pg3_1\"; SAVEPOINT Here", new Savepoint("_Pg3_1"), new Savepoint("here"));
    assertParses(
        "RELEASE a; RELEASE SAVEPOINT a; ROLLBACK TO a; ROLLBACK TO SAVEPOINT a",
        new Release("a"),
        new Release("a"),
        new RollbackTo("a"),
        new RollbackTo("a"));
  }

  @Test
  void parsesSetShowAndReset() {
    assertParses(
        "SET application_name = 'PostgreSQL JDBC Driver'",
        new Set("application_name", "PostgreSQL JDBC Driver", false));
    assertParses(
        "SET client_min_messages TO warning;SET TIME ZONE INTERVAL '+00:00' HOUR TO MINUTE",
        new Set("client_min_messages", "warning", false),
        new Set("timezone", "+00:00", false));
    assertParses(
        "SET LOCAL search_path TO \"$user\", public",
        new Set("search_path", "$user, public", true));
    assertParses("SET SESSION my.Own = on", new Set("my.own", "on", false));
    assertParses("SET extra_float_digits = -3", new Set("extra_float_digits", "-3", false));
    assertParses("SET DateStyle TO DEFAULT", new Set("datestyle", null, false));
    assertParses(
        "SHOW search_path; SHOW TRANSACTION ISOLATION LEVEL; show timezone; SHOW TIME ZONE",
        new Show("search_path"),
        new Show("transaction_isolation"),
        new Show("timezone"),
        new Show("timezone"));
    assertParses("RESET ALL; RESET TimeZone", new Reset(null), new Reset("timezone"));
    assertParses("DISCARD ALL", new Discard("ALL"));
    assertParses(
        "DEALLOCATE ALL; DEALLOCATE PREPARE s1", new Deallocate(null), new Deallocate("s1"));
  }

  @Test
  void parsesTransactionModes() {
    assertParses(
        "SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL READ UNCOMMITTED",
        new SetTransaction(true, null, "read uncommitted"));
    assertParses("SET TRANSACTION READ ONLY", new SetTransaction(false, true, null));
    assertParses(
        "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ READ WRITE",
        new SetTransaction(false, false, "repeatable read"));
  }
}
