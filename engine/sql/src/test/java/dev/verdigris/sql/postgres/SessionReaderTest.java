package dev.verdigris.sql.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.sql.postgres.PostgresCommand.Begin;
import dev.verdigris.sql.postgres.PostgresCommand.Commit;
import dev.verdigris.sql.postgres.PostgresCommand.Deallocate;
import dev.verdigris.sql.postgres.PostgresCommand.Discard;
import dev.verdigris.sql.postgres.PostgresCommand.Release;
import dev.verdigris.sql.postgres.PostgresCommand.Reset;
import dev.verdigris.sql.postgres.PostgresCommand.Rollback;
import dev.verdigris.sql.postgres.PostgresCommand.RollbackTo;
import dev.verdigris.sql.postgres.PostgresCommand.Savepoint;
import dev.verdigris.sql.postgres.PostgresCommand.Set;
import dev.verdigris.sql.postgres.PostgresCommand.SetTransaction;
import dev.verdigris.sql.postgres.PostgresCommand.Show;
import org.junit.jupiter.api.Test;

class SessionReaderTest {
  private static void reads(String sql, PostgresCommand... commands) {
    assertThat(PostgresSql.read(sql, null)).as(sql).containsExactly(commands);
  }

  @Test
  void transactionsBeginAndEndInAllTheirForms() {
    reads("BEGIN", new Begin(null, null));
    reads("begin immediate; START TRANSACTION", new Begin(null, null), new Begin(null, null));
    reads("BEGIN READ ONLY", new Begin(true, null));
    reads(
        "begin isolation level read committed read write not deferrable",
        new Begin(false, "read committed"));
    reads(
        "START TRANSACTION ISOLATION LEVEL SERIALIZABLE, READ ONLY, DEFERRABLE",
        new Begin(true, "serializable"));
    reads(
        "COMMIT; END; COMMIT WORK AND CHAIN; COMMIT AND NO CHAIN",
        new Commit(false),
        new Commit(false),
        new Commit(true),
        new Commit(false));
    reads(
        "ROLLBACK; ABORT TRANSACTION; ROLLBACK AND CHAIN",
        new Rollback(false),
        new Rollback(false),
        new Rollback(true));
  }

  @Test
  void savepointsAreNamedAsPostgresFoldsThem() {
    reads("SAVEPOINT \"_Pg3_1\"; SAVEPOINT Here", new Savepoint("_Pg3_1"), new Savepoint("here"));
    reads(
        "RELEASE a; RELEASE SAVEPOINT a; ROLLBACK TO a; ROLLBACK TO SAVEPOINT a",
        new Release("a"),
        new Release("a"),
        new RollbackTo("a"),
        new RollbackTo("a"));
  }

  @Test
  void settingsAreSetShownAndReset() {
    reads(
        "SET application_name = 'PostgreSQL JDBC Driver'",
        new Set("application_name", "PostgreSQL JDBC Driver", false));
    reads(
        "SET client_min_messages TO warning;SET TIME ZONE INTERVAL '+00:00' HOUR TO MINUTE",
        new Set("client_min_messages", "warning", false),
        new Set("timezone", "+00:00", false));
    reads(
        "SET LOCAL search_path TO \"$user\", public",
        new Set("search_path", "$user, public", true));
    reads("SET SESSION my.Own = on", new Set("my.own", "on", false));
    reads("SET extra_float_digits = -3", new Set("extra_float_digits", "-3", false));
    reads("SET DateStyle TO DEFAULT", new Set("datestyle", null, false));
    reads(
        "SHOW search_path; SHOW TRANSACTION ISOLATION LEVEL; show timezone; SHOW TIME ZONE",
        new Show("search_path"),
        new Show("transaction_isolation"),
        new Show("timezone"),
        new Show("timezone"));
    reads("RESET ALL; RESET TimeZone", new Reset(null), new Reset("timezone"));
    reads("DISCARD ALL", new Discard("ALL"));
    reads("DEALLOCATE ALL; DEALLOCATE PREPARE s1", new Deallocate(null), new Deallocate("s1"));
  }

  @Test
  void modesOfTransactionsAreSet() {
    reads(
        "SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL READ UNCOMMITTED",
        new SetTransaction(true, null, "read uncommitted"));
    reads("SET TRANSACTION READ ONLY", new SetTransaction(false, true, null));
    reads(
        "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ READ WRITE",
        new SetTransaction(false, false, "repeatable read"));
  }
}
