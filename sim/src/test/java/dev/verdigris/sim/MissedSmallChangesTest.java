package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Message;
import dev.verdigris.sim.network.Bandwidth;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A node misses small changes while an import spreads over slow links, and must get them first.
@Tag("long")
class MissedSmallChangesTest {
  private static final int IMPORTER = 0;
  private static final int OTHER_WRITER = 1;
  private static final int READER = 2;

  /// The import takes at least 64 seconds on one link.
  private static final Bandwidth LINK = new Bandwidth(500_000, Duration.ofMillis(100));

  private static final int IMPORT_ROWS = 4_000;
  private static final String ROW_BODY = "x".repeat(1_000);
  private static final Duration SETTLING_TIME = Duration.ofSeconds(15);
  private static final Duration DOWNTIME = Duration.ofSeconds(10);
  private static final Duration DELAY_MAX = Duration.ofSeconds(5);

  @SuppressWarnings("NullAway.Init") // Each test starts it.
  private SimCluster cluster;

  private boolean losesSmallChanges;
  private int services;
  private int lots;

  @AfterEach
  void close() {
    cluster.close();
  }

  @ParameterizedTest
  @CsvSource({"3, 100", "5, 100", "3, 2"})
  void restartedNodeGetsSmallChangesBeforeTheImport(int hosts, int rowsPerTransaction) {
    startWithReaderDown(hosts);
    importRows(IMPORT_ROWS / 2, rowsPerTransaction);
    writeSmallChanges();
    importRows(IMPORT_ROWS / 2, rowsPerTransaction);
    writeSmallChanges();

    restartReaderOnSlowLinks();

    assertSmallChangesArriveFirst();
  }

  @ParameterizedTest
  @CsvSource({"3, 2", "5, 1"})
  void lostBroadcastIsRepairedWhileSyncFetchesAnImport(int hosts, int rowsPerTransaction) {
    startWithReaderDown(hosts);
    importRows(IMPORT_ROWS, rowsPerTransaction); // enough versions to occupy every session
    restartReaderOnSlowLinks();
    cluster.run(Duration.ofSeconds(2));
    losesSmallChanges = true;
    writeSmallChanges();
    cluster.run(Duration.ofSeconds(2));
    losesSmallChanges = false;

    writeSmallChanges();

    assertSmallChangesArriveFirst();
  }

  @Test
  void ddlWaitsForTheImportThatPrecedesIt() {
    startWithReaderDown(3);
    importRows(IMPORT_ROWS, 100);
    cluster.write(IMPORTER, "CREATE TABLE imported (id INTEGER PRIMARY KEY)");
    writeSmallChanges();

    restartReaderOnSlowLinks();

    cluster.run(DELAY_MAX);
    assertThat(count("service")).isEqualTo(services);
    for (int second = 0; second < 300 && count("piece") < IMPORT_ROWS; second++) {
      assertThat(count("sqlite_schema WHERE name = 'imported'")).isZero();
      cluster.run(Duration.ofSeconds(1));
    }
    cluster.run(DELAY_MAX);
    assertThat(count("imported")).isZero();
  }

  @Test
  void syncedDdlWaitsForAnImportThatBroadcastIsStillDelivering() {
    start(3);
    cluster.world().network.setBandwidth(LINK);
    int rows = 2_000;

    importRows(rows, rows);
    cluster.write(IMPORTER, "CREATE TABLE imported (id INTEGER PRIMARY KEY)");
    writeSmallChanges();

    for (int step = 0;
        step < 3_000 && count("sqlite_schema WHERE name = 'imported'") == 0;
        step++) {
      cluster.run(Duration.ofMillis(100));
    }
    assertThat(count("imported")).isZero();
    assertThat(count("piece")).isEqualTo(rows);
  }

  private void startWithReaderDown(int hosts) {
    start(hosts);
    cluster.crash(READER);
  }

  private void start(int hosts) {
    var loss =
        new BugInjection() {
          @Override
          public List<Effect> filterEffect(int host, Effect effect) {
            return losesSmallChanges && isPushToReader(effect) ? List.of() : List.of(effect);
          }
        };
    cluster = new SimCluster(SimConfig.withoutFaults(hosts).withClientDdl(), 1, loss);
    cluster.run(SETTLING_TIME);
    writeSmallChanges();
    cluster.awaitConvergence();
  }

  /// The other hosts have the whole import by then, so every session can deliver it.
  private void restartReaderOnSlowLinks() {
    cluster.run(DOWNTIME);
    cluster.world().network.setBandwidth(LINK);
    cluster.restart(READER);
  }

  private boolean isPushToReader(Effect effect) {
    return effect instanceof Effect.Send(var to, Message.Push _, _)
        && to.equals(cluster.world().hosts.get(READER).address);
  }

  private void importRows(int rows, int rowsPerTransaction) {
    for (int written = 0; written < rows; written += rowsPerTransaction) {
      cluster.write(
          IMPORTER,
          "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ?)"
              + " INSERT INTO piece (lot, number, body) SELECT ?, i, ? FROM n",
          rowsPerTransaction,
          lots++,
          ROW_BODY);
    }
  }

  private void writeSmallChanges() {
    for (int host : List.of(IMPORTER, OTHER_WRITER)) {
      cluster.write(host, "INSERT INTO service (id, name) VALUES (?, 'web')", services++);
    }
  }

  private void assertSmallChangesArriveFirst() {
    cluster.run(DELAY_MAX);
    assertThat(count("service")).isEqualTo(services);
    assertThat(cluster.query(READER, "SELECT count(*) FROM piece"))
        .isNotEqualTo(cluster.query(IMPORTER, "SELECT count(*) FROM piece"));
    cluster.awaitConvergence();
  }

  private int count(String table) {
    return Integer.parseInt(
        cluster.query(READER, "SELECT count(*) FROM " + table).getFirst().getFirst());
  }
}
