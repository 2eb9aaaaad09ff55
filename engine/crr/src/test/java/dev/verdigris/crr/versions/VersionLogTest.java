package dev.verdigris.crr.versions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.model.Seq;
import dev.verdigris.model.Timestamp;
import dev.verdigris.sqlite.Authorizer;
import dev.verdigris.sqlite.Connection;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class VersionLogTest {
  private static final String TABLE =
      """
      CREATE TABLE __vg_log(site INTEGER NOT NULL, version INTEGER NOT NULL,
        first_seq INTEGER NOT NULL, last_seq, ts, entries, context,
        PRIMARY KEY (site, version, first_seq)) WITHOUT ROWID\
      """;

  @Test
  void rollbackRemovesCachedHeaders() {
    try (var connection = Connection.openMemory();
        var sql = new EngineSql(connection)) {
      connection.exec(TABLE);
      var log = new VersionLog(sql);
      var rows = List.of(new VersionLog.Entry(new Seq(0), 1, new byte[] {1}));
      var rolledBack = new VersionLog.Header(new Timestamp(1), new Seq(999), null);
      var committed = new VersionLog.Header(new Timestamp(2), new Seq(999), null);
      connection.exec("BEGIN");
      log.write(Sites.OWN, 1, rolledBack, rows);
      assertThat(log.cachedHeader(Sites.OWN, 1))
          .isEqualTo(rolledBack)
          .isSameAs(log.cachedHeader(Sites.OWN, 1));
      connection.exec("ROLLBACK");

      log.onRollback();

      assertThat(log.cachedHeader(Sites.OWN, 1)).isNull();
      log.write(Sites.OWN, 1, committed, rows);
      assertThat(log.cachedHeader(Sites.OWN, 1)).isEqualTo(committed);
    }
  }

  /// Each local update reads the log. Compiling that query again would cost a sixth of the update.
  @Test
  void readingTheLocalSiteDoesNotCompileTheQueriesAgain() {
    try (var connection = Connection.openMemory();
        var sql = new EngineSql(connection)) {
      connection.exec(TABLE);
      var compiledColumns = new AtomicInteger();
      connection.authorizer((_, _, _, _, _) -> {
        compiledColumns.incrementAndGet();
        return Authorizer.Verdict.ALLOW;
      });
      var log = new VersionLog(sql);
      read(log, 1);
      assertThat(compiledColumns.getAndSet(0)).isPositive();

      read(log, 2);

      assertThat(compiledColumns).hasValue(0);
    }
  }

  private static void read(VersionLog log, long version) {
    assertThat(log.header(Sites.OWN, version)).isNull();
    log.visit(Sites.OWN, version, new Seq(1), _ -> true);
  }
}
