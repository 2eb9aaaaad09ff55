package dev.verdigris.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ConsulSyncTest {
  private static final SyncOptions ALL = new SyncOptions("n1", Set.of(), Set.of());
  private static final String SERVICES =
      "SELECT node, id, name, tags, meta, port, address, updated_at FROM consul_services";
  private static final String CHECKS = "SELECT id, status, output FROM consul_checks";

  private final FakeConsul consul = new FakeConsul();
  private final SqliteRows rows = new SqliteRows();
  private Instant now = Instant.ofEpochMilli(1_700_000_000_000L);
  private ConsulSync sync = sync(ALL);

  @BeforeEach
  void register() {
    consul.service("web-1", "web", 80, "public", "v2");
    consul.service("db-1", "db", 5432);
    consul.check("web-up", "web-1", "passing", "ok");
    consul.check("disk", "", "warning", "90 %");
  }

  private ConsulSync sync(SyncOptions options) {
    return new ConsulSync(
        new ConsulClient(consul.address(), null, ConsulClient.Scope.NONE),
        rows,
        options,
        () -> now,
        new Random(7));
  }

  @AfterEach
  void close() {
    sync.close();
    consul.close();
    rows.close();
  }

  @Test
  void writesServicesAndChecksAsRowsOfThisNode() throws Exception {
    sync.once();
    assertThat(rows.show(SERVICES))
        .containsExactly(
            "n1|db-1|db|[]|{}|5432||1700000000000",
            "n1|web-1|web|[\"public\",\"v2\"]|{}|80||1700000000000");
    assertThat(
            rows.show(
                "SELECT node, id, service_id, service_name, name, status, output,"
                    + " updated_at, source FROM consul_checks"))
        .containsExactly(
            "n1|disk|||check disk|warning|90 %|1700000000000|null",
            "n1|web-up|web-1|web|check web-up|passing|ok|1700000000000|null");
  }

  @Test
  void writesChangesInOneTransactionAndNothingWhenUnchanged() throws Exception {
    sync.once();
    assertThat(rows.transactions()).isOne();
    sync.once();
    assertThat(rows.transactions()).isOne();
    consul.remove("db-1");
    consul.service("cache", "cache", 6379);
    consul.check("web-up", "web-1", "critical", "refused");
    sync.once();
    assertThat(rows.transactions()).isEqualTo(2);
    assertThat(rows.show("SELECT id FROM consul_services")).containsExactly("cache", "web-1");
    assertThat(rows.show(CHECKS)).contains("web-up|critical|refused");
  }

  @Test
  void restartDoesNotRewriteExistingRows() throws Exception {
    sync.once();
    try (ConsulSync next = sync(ALL)) {
      next.once();
    }
    assertThat(rows.transactions()).isOne();
  }

  @Test
  void secondSyncDoesNotRewriteIdenticalRows() throws Exception {
    sync.once();
    try (ConsulSync other = sync(ALL)) {
      other.once();
      consul.check("web-up", "web-1", "critical", "refused");
      sync.once();
      now = now.plusMillis(5);
      other.once();
    }
    assertThat(rows.show("SELECT max(updated_at) FROM consul_checks"))
        .containsExactly("1700000000000");
  }

  @Test
  void leavesRowsOfOtherSourcesAndNodesUnchanged() throws Exception {
    rows.exec(
        "INSERT INTO consul_services (node, id, name, source) VALUES"
            + " ('n1', 'web-1', 'theirs', 'nomad'), ('n1', 'more', 'theirs', 'nomad'),"
            + " ('n2', 'far', 'far', NULL)");
    sync.once();
    sync.once();
    assertThat(rows.show("SELECT node, id, name FROM consul_services ORDER BY node, id"))
        .containsExactly("n1|db-1|db", "n1|more|theirs", "n1|web-1|theirs", "n2|far|far");
    assertThat(rows.transactions()).isOne();
  }

  @Test
  void deletesStaleRowsAtStartup() throws Exception {
    rows.exec("INSERT INTO consul_services (node, id) VALUES ('n1', 'old')");
    rows.exec("INSERT INTO consul_checks (node, id) VALUES ('n1', 'old')");
    sync.once();
    assertThat(
            rows.show("SELECT id FROM consul_services UNION ALL SELECT id FROM" + " consul_checks"))
        .doesNotContain("old")
        .hasSize(4);
  }

  @Test
  void skipsMalformedCheckAndWritesTheRest() throws Exception {
    sync.once();
    consul.setCheckField("web-up", "Status", "dizzy");
    consul.check("disk", "", "critical", "full");
    sync.once();
    assertThat(rows.show(CHECKS)).containsExactly("disk|critical|full", "web-up|passing|ok");
    consul.setCheckField("web-up", "Status", 7);
    sync.once();
    consul.check("web-up", "web-1", "warning", "slow");
    sync.once();
    assertThat(rows.show(CHECKS)).contains("web-up|warning|slow");
  }

  @Test
  void outputChangeWaitsForFullComparison() throws Exception {
    sync.once();
    consul.check("web-up", "web-1", "passing", "ok in 3 ms");
    sync.once();
    assertThat(rows.show(CHECKS)).contains("web-up|passing|ok");
    now = now.plus(ConsulSync.FULL_COMPARISON_INTERVAL.multipliedBy(2));
    sync.once();
    assertThat(rows.show(CHECKS)).contains("web-up|passing|ok in 3 ms");
  }

  @Test
  void hashedOutputIsPolledEverySecondAndWritten() throws Exception {
    String notes = "{\"hash_include\": [\"status\", \"output\"]}";
    consul.check("web-up", "web-1", "passing", "a", notes);
    sync.once();
    consul.check("web-up", "web-1", "passing", "b", notes);
    now = now.plus(ConsulSync.UNWATCHED_INTERVAL);
    assertThat(sync.poll()).isEqualTo(ConsulSync.UNWATCHED_INTERVAL);
    assertThat(rows.show(CHECKS)).contains("web-up|passing|b");
  }

  @Test
  void fullComparisonRepairsExternallyModifiedRows() throws Exception {
    sync.once();
    rows.exec("DELETE FROM consul_services WHERE id = 'web-1'");
    rows.exec("UPDATE consul_services SET port = 1");
    now = now.plus(ConsulSync.FULL_COMPARISON_INTERVAL.multipliedBy(2));
    sync.once();
    assertThat(rows.show("SELECT id, port FROM consul_services"))
        .containsExactly("db-1|5432", "web-1|80");
  }

  @Test
  void ownRowsFromBeforeADiskLossAreCorrectedWhenTheyArrive() throws Exception {
    sync.once();
    rows.exec("UPDATE consul_services SET port = 1");
    sync.onRowsChangedElsewhere();
    now = now.plus(ConsulSync.WATCHED_INTERVAL);
    sync.once();
    assertThat(rows.show("SELECT id, port FROM consul_services"))
        .containsExactly("db-1|5432", "web-1|80");
  }

  @Test
  void keepsRowsAndBacksOffWhileConsulIsUnreachable() throws Exception {
    sync.once();
    consul.stop();
    now = now.plus(ConsulSync.WATCHED_INTERVAL);
    Duration first = sync.poll();
    Duration last = first;
    for (int i = 0; i < 10; i++) {
      last = sync.poll();
    }
    assertThat(first).isLessThanOrEqualTo(ConsulSync.UNWATCHED_INTERVAL);
    assertThat(last).isBetween(ConsulSync.RETRY_MAX.dividedBy(2), ConsulSync.RETRY_MAX);
    assertThat(rows.show("SELECT count(*) FROM consul_services")).containsExactly("2");
    consul.start();
    consul.remove("db-1");
    sync.poll();
    assertThat(rows.show("SELECT id FROM consul_services")).containsExactly("web-1");
  }

  @Test
  void keepsRowsOnErrorOrInvalidResponse() throws Exception {
    sync.once();
    consul.reject("/v1/agent/checks", 403, "ACL not found");
    assertThatThrownBy(sync::once)
        .isInstanceOf(IOException.class)
        .hasMessageContaining("HTTP status 403: ACL not found");
    consul.reject("/v1/agent/services", 200, "[]");
    assertThatThrownBy(sync::once).hasMessageContaining("not a map");
    consul.reject("/v1/agent/services", 200, "{\"web-1\": {\"ID\"");
    assertThatThrownBy(sync::once).hasMessageContaining("not JSON");
    assertThat(rows.transactions()).isOne();
  }

  @Test
  void rereadsRowsAfterTransactionWithUnknownOutcome() throws Exception {
    rows.setUnreachable(true);
    assertThatThrownBy(sync::once).hasMessage("the node is unreachable");
    rows.setUnreachable(false);
    sync.once();
    consul.remove("db-1");
    rows.setUnreachable(true);
    assertThatThrownBy(sync::once).hasMessage("the node is unreachable");
    rows.exec("DELETE FROM consul_services WHERE id = 'db-1'"); // the transaction did commit
    rows.setUnreachable(false);
    int before = rows.transactions();
    sync.once();
    assertThat(rows.transactions()).isEqualTo(before);
  }

  @Test
  void reportsMissingOrIncompatibleTable() {
    rows.exec("ALTER TABLE consul_checks DROP COLUMN source");
    assertThatThrownBy(sync::once)
        .hasMessage("table consul_checks needs a column source of type TEXT");
    rows.exec("DROP TABLE consul_services");
    assertThatThrownBy(sync::once).hasMessageContaining("table consul_services does not exist");
    rows.exec(
        "CREATE TABLE consul_services (node TEXT, id TEXT, name TEXT, tags TEXT,"
            + " meta TEXT, port TEXT, address TEXT, updated_at INTEGER, source TEXT)");
    assertThatThrownBy(sync::once)
        .hasMessage("table consul_services needs a column port of type INTEGER, not TEXT");
    assertThat(rows.transactions()).isZero();
  }

  @Test
  void filterSelectsServicesWithTheirChecksAndNodeChecks() throws Exception {
    consul.service("web-2", "web", 81, "private");
    consul.check("web-2-up", "web-2", "passing", "");
    consul.check("db-up", "db-1", "passing", "");
    try (ConsulSync filtered = sync(new SyncOptions("n1", Set.of("web"), Set.of("public", "x")))) {
      filtered.once();
    }
    assertThat(rows.show("SELECT id FROM consul_services")).containsExactly("web-1");
    assertThat(rows.show("SELECT id FROM consul_checks")).containsExactly("disk", "web-up");
  }

  @Test
  @Timeout(60)
  void blockingQueryDetectsChanges() throws Exception {
    assertThat(sync.poll()).isEqualTo(ConsulSync.UNWATCHED_INTERVAL); // the index is not known yet
    while (!sync.poll().equals(ConsulSync.WATCHED_INTERVAL)) {
      sync.awaitChange(Duration.ofMinutes(1));
    }
    consul.check("web-up", "web-1", "critical", "refused");
    pollUntilRowExists("SELECT 1 FROM consul_checks WHERE status = 'critical'");
    consul.service("new", "new", 1);
    pollUntilRowExists("SELECT 1 FROM consul_services WHERE id = 'new'");
    assertThat(consul.requests())
        .anyMatch(
            request -> request.matches("/v1/health/node/host1\\?filter=[^&]+&index=\\d+&wait=60s"));
  }

  /// The clock is frozen, so only a reported change causes a request to the agent.
  private void pollUntilRowExists(String row) throws Exception {
    while (rows.show(row).isEmpty()) {
      sync.awaitChange(Duration.ofMinutes(1));
      sync.poll();
    }
  }

  @Test
  @Timeout(60)
  void statusChangeIsWrittenWithoutFetchingFullLists() throws Exception {
    while (!sync.poll().equals(ConsulSync.WATCHED_INTERVAL)) {
      sync.awaitChange(Duration.ofMinutes(1));
    }
    consul.requests().clear();
    for (String status : List.of("critical", "warning", "passing")) {
      consul.check("web-up", "web-1", status, "new");
      pollUntilRowExists(
          "SELECT 1 FROM consul_checks WHERE id = 'web-up' AND status = '" + status + "'");
    }
    assertThat(consul.requests()).doesNotContain("/v1/agent/services", "/v1/agent/checks");
    now = now.plus(CachedAgentList.PATCHED_AGE_MAX);
    sync.poll();
    assertThat(consul.requests()).contains("/v1/agent/checks");
  }

  @Test
  @Timeout(60)
  void checkAddedAlongsideStatusChangeIsWrittenSoon() throws Exception {
    while (!sync.poll().equals(ConsulSync.WATCHED_INTERVAL)) {
      sync.awaitChange(Duration.ofMinutes(1));
    }
    consul.check("web-up", "web-1", "critical", "refused");
    consul.check("more", "web-1", "passing", "");
    pollUntilRowExists("SELECT 1 FROM consul_checks WHERE status = 'critical'");
    now = now.plus(CachedAgentList.PATCHED_AGE_MAX);
    sync.poll();
    assertThat(rows.show(CHECKS)).contains("more|passing|", "web-up|critical|refused");
  }

  @Test
  void pollsEverySecondWithoutCatalogAccess() throws Exception {
    consul.reject("/v1/catalog", 403, "Permission denied");
    sync.poll();
    sync.awaitChange(Duration.ofMinutes(1));
    for (int i = 0; i < 20; i++) {
      assertThat(sync.poll()).isEqualTo(ConsulSync.UNWATCHED_INTERVAL);
    }
    assertThat(consul.requests())
        .filteredOn(request -> request.startsWith("/v1/catalog"))
        .hasSizeLessThanOrEqualTo(1);
  }

  @Test
  void instancesOfASilentAgentBecomeCriticalOnlyForServiceDiscovery() throws Exception {
    String critical = "SELECT service_id FROM consul_checks WHERE status = 'critical' ORDER BY 1";
    sync.poll();
    consul.stop();
    now = now.plus(ConsulSync.WATCHED_INTERVAL);
    sync.poll();
    now = now.plus(ConsulSync.SILENCE_MAX);
    sync.poll();
    assertThat(sync.failure()).isNotNull();
    assertThat(rows.show(critical)).isEmpty();

    rows.exec("CREATE TABLE discovery_nodes (name)");
    sync.poll();
    assertThat(rows.show(critical)).containsExactly("db-1", "web-1");

    consul.start();
    sync.poll();
    assertThat(rows.show(critical)).isEmpty();
    assertThat(sync.failure()).isNull();
  }
}
