package dev.verdigris.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.admin.BasicCommand;
import dev.verdigris.admin.ComponentStats;
import dev.verdigris.admin.HostReply;
import dev.verdigris.admin.LagReply;
import dev.verdigris.admin.LiveQueryReply;
import dev.verdigris.admin.SchemaStateReply;
import dev.verdigris.admin.StatsReply;
import dev.verdigris.admin.StatusReply;
import dev.verdigris.admin.UnreachablePeerReply;
import dev.verdigris.agent.Agent;
import dev.verdigris.backup.component.LatestBackup;
import dev.verdigris.client.AdminClient;
import dev.verdigris.config.Config;
import dev.verdigris.templates.component.TemplateReply;
import dev.verdigris.templates.component.TemplatesComponent;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the rules for faults that would take days or many hosts to reproduce. Each test modifies a
/// value in a real node's response, which also verifies that the field exists.
class RulesTest {
  private static final Map<String, Object> BEHIND =
      Map.of("versions", 30L, "seconds", 45.0, "actors", 2L, "peers", 3L);

  @TempDir private static Path directory;
  private static Agent agent;
  private static AdminClient admin;

  @BeforeAll
  static void start() throws Exception {
    agent =
        Agent.start(
            Config.parse(
                """
                db.path = '%1$s/state.db'
                api.bind_addr = '127.0.0.1:0'
                gossip.bind_addr = '127.0.0.1:0'
                gossip.plaintext = true
                admin.uds_path = '%1$s/admin.sock'
                """
                    .formatted(directory),
                "test",
                Map.of()));
    admin = AdminClient.connect(directory.resolve("admin.sock"));
  }

  @AfterAll
  static void stop() {
    admin.close();
    agent.close();
  }

  private static Object send(String command) {
    var responses = new ArrayList<@Nullable Object>();
    admin.ask(
        command,
        new AdminClient.Replies() {
          @Override
          public void log(String message) {}

          @Override
          public void json(@Nullable Object value) {
            responses.add(value);
          }
        });
    return Objects.requireNonNull(responses.getFirst());
  }

  /// Returns a copy of `json` with the value at the path `names` replaced. The field must exist.
  private static Object with(Object json, @Nullable Object value, String... names) {
    var changed = new LinkedHashMap<Object, @Nullable Object>((Map<?, ?>) json);
    assertThat(changed).containsKey(names[0]);
    changed.put(
        names[0],
        names.length == 1
            ? value
            : with(
                Objects.requireNonNull(changed.get(names[0])),
                value,
                Arrays.copyOfRange(names, 1, names.length)));
    return changed;
  }

  private static Object stats() {
    return send("\"Stats\"");
  }

  private static List<Finding> peers(
      Object stats, List<LagReply> lags, List<UnreachablePeerReply> unreached) {
    return PeerChecks.examine(
        StatsReply.fromJson(stats), lags, unreached, Set.of(), new HostNames(List.of()));
  }

  private static List<Finding> peers(Object stats) {
    return peers(stats, List.of(LagReply.fromJson(send("{\"Cluster\":\"Lag\"}"))), List.of());
  }

  private static void assertFound(List<Finding> findings, String problem) {
    assertThat(findings)
        .filteredOn(found -> found.problem().contains(problem))
        .hasSize(1)
        .allSatisfy(found -> assertThat(found.fix()).isNotBlank());
  }

  @Test
  void healthySingleNodeOnlyReportsMissingPeers() {
    assertThat(peers(stats())).hasSize(1);
    assertFound(peers(send("\"Stats\"")), "no known peers");
    assertThat(data(send("\"Stats\""), send("{\"Schema\":\"State\"}"), List.of())).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "membership, missed, members are down",
    "membership, health, responds too slowly",
    "clocks, ahead, 7 ahead",
    "clocks, behind, 7 behind"
  })
  void reportsProblemIndicatedByCounter(String group, String counter, String problem) {
    assertFound(peers(with(send("\"Stats\""), 7L, group, counter)), problem);
  }

  @ParameterizedTest
  @CsvSource({
    "membership, other_cluster, different cluster ID",
    "membership, pauses, was paused",
    "membership, members_refused, per-node member limit",
    "intake, dropped, messages were dropped",
    "store, readers_ended, queries were cancelled"
  })
  void reportsACounterOnlyWhileItRises(String group, String counter, String problem) {
    Object stats = with(stats(), 7L, group, counter);
    assertFound(recent(with(stats, 7L, "recent", counter)), problem);
    assertThat(recent(with(stats, 0L, "recent", counter)).toString()).doesNotContain(problem);
  }

  private static List<Finding> recent(Object stats) {
    return RecentChecks.examine(StatsReply.fromJson(stats));
  }

  @Test
  void namesAMemberOnlyWhileItFlaps() {
    Object stats = with(stats(), 7L, "membership", "news_held_back");
    Object flapping = with(host(), true, "flapping");
    assertFound(withHost(stats, flapping), "flapping between up and down: web-1");
    assertThat(withHost(stats, host()).toString()).doesNotContain("flapping");
    assertThat(withHost(stats, with(flapping, "removed", "state")).toString())
        .doesNotContain("flapping");
  }

  @Test
  void namesAHostWhoseNodeWasStoppedUnlessItHasLeft() {
    Object stopped = with(with(host(), "down", "agent"), "unsupervised", "state");

    assertFound(withHost(stats(), stopped), "1 member is down: web-1");
    assertThat(withHost(stats(), with(stopped, "left", "state")).toString())
        .doesNotContain("web-1");
  }

  @Test
  void namesAHostThatIsDownOrHasAWrongClock() {
    Object down = with(with(host(), "down", "agent"), "down", "state");
    assertFound(
        withHost(with(stats(), 1L, "membership", "missed"), down), "1 member is down: web-1");
    Object skewed =
        with(
            with(stats(), 1L, "clocks", "ahead"),
            List.of(agent.actor().toUuidString()),
            "clocks",
            "actors");
    assertFound(withHost(skewed, host()), "1 ahead, 0 behind (web-1)");
  }

  private static Object host() {
    return with(send(BasicCommand.HOSTS.encode()), "web-1", "name");
  }

  private static List<Finding> withHost(Object stats, Object host) {
    return PeerChecks.examine(
        StatsReply.fromJson(stats),
        List.of(LagReply.fromJson(BEHIND)),
        List.of(),
        Set.of(),
        new HostNames(List.of(HostReply.fromJson(host))));
  }

  @Test
  void firstPacketOfAHostThatThenJoinedIsNoFault() {
    var stats =
        with(with(send("\"Stats\""), 1L, "membership", "other_cluster"), 1L, "membership", "alive");

    assertThat(recent(with(stats, 1L, "recent", "other_cluster")).toString())
        .doesNotContain("different cluster ID");
  }

  @ParameterizedTest
  @CsvSource({"ours_wrong, differs from the clocks of most other nodes", "ours_unset, never set"})
  void reportsWrongLocalClock(String key, String problem) {
    assertFound(peers(with(send("\"Stats\""), true, "clocks", key)), problem);
  }

  @Test
  void namesTheSourceOfAWriteStorm() {
    var stats = statsWithWriter(5_000);

    assertFound(peers(stats), "user billing on this node to table invoices (5000 rows/s, 0 kB/s)");
  }

  @Test
  void namesAModestWriterOnlyIfALinkCannotKeepUp() {
    var stats = with(statsWithWriter(200), 9L, "recent", "left_to_sync");
    var self = new LagReply.Total(0, 0, 0, 1);
    var peer = LagReply.fromJson(Map.of("addr", "192.0.2.7:8787", "versions", 5L, "seconds", 60.0));

    assertThat(peers(stats, List.of(self), List.of()).toString()).doesNotContain("invoices");
    assertFound(peers(stats, List.of(self, peer), List.of()), "cannot keep up with the writes");
  }

  private static Object statsWithWriter(long rowsPerSecond) {
    var writer =
        Map.of(
            "local",
            true,
            "table",
            "invoices",
            "user",
            "billing",
            "rows_per_second",
            rowsPerSecond);
    var stats = new LinkedHashMap<Object, @Nullable Object>((Map<?, ?>) send("\"Stats\""));
    stats.put("writers", List.of(writer));
    return stats;
  }

  @Test
  void reportsLaggingAndUnreachableNodes() {
    var self = LagReply.fromJson(BEHIND);
    var peer = LagReply.fromJson(Map.of("addr", "192.0.2.7:8787", "versions", 5L, "seconds", 60.0));
    assertFound(peers(send("\"Stats\""), List.of(self), List.of()), "this node is behind");
    assertFound(peers(send("\"Stats\""), List.of(self, peer), List.of()), "192.0.2.7:8787");
    var unreachable =
        UnreachablePeerReply.fromJson(
            Map.of("addr", "192.0.2.9:8787", "why", "no answer", "seconds", 70L));
    assertFound(peers(send("\"Stats\""), List.of(self), List.of(unreachable)), "no answer");
  }

  @Test
  void unreachableLiveMemberIsReportedBeforeAThousandFormerHosts() {
    var lags = new ArrayList<>(List.of(LagReply.fromJson(send("{\"Cluster\":\"Lag\"}"))));
    var unreached = new ArrayList<UnreachablePeerReply>();
    for (int port = 1; port <= 1_000; port++) {
      lags.add(LagReply.fromJson(Map.of("addr", "192.0.2.1:" + port, "seconds", 0.0)));
      unreached.add(
          UnreachablePeerReply.fromJson(
              Map.of("addr", "192.0.2.2:" + port, "why", "gone", "seconds", 600L)));
    }
    unreached.add(
        UnreachablePeerReply.fromJson(
            Map.of("addr", "192.0.2.1:7", "why", "firewall", "seconds", 70L)));

    assertThat(peers(stats(), lags, unreached))
        .extracting(Finding::problem)
        .hasSize(11)
        .startsWith("192.0.2.1:7 has been unreachable for 70 s: firewall")
        .endsWith("991 more peers are unreachable");
  }

  private static List<Finding> data(Object stats, Object schema, List<LiveQueryReply> queries) {
    return DataChecks.examine(
        StatsReply.fromJson(stats).store(), SchemaStateReply.fromJson(schema), queries);
  }

  private static List<Finding> store(String key, Object value) {
    return data(
        with(send("\"Stats\""), value, "store", key), send("{\"Schema\":\"State\"}"), List.of());
  }

  private static List<Finding> schema(String key, Object value) {
    return data(send("\"Stats\""), with(send("{\"Schema\":\"State\"}"), value, key), List.of());
  }

  @Test
  void reportsDatabaseProblems() {
    assertFound(store("wal_bytes", 5L << 30), "write-ahead log has grown to 5120 MiB");

    Object unhealthy = with(send("\"Stats\""), "unwell", "store", "health");
    var store =
        new LinkedHashMap<Object, @Nullable Object>(
            (Map<?, ?>) Objects.requireNonNull(((Map<?, ?>) unhealthy).get("store")));
    store.put("unwell_since", "today");
    store.put("unwell_reason", "disk full");
    assertFound(
        data(with(unhealthy, store, "store"), send("{\"Schema\":\"State\"}"), List.of()),
        "disk full");
  }

  @Test
  void reportsSchemaAndLiveQueryProblems() {
    assertFound(schema("parked", Map.of("CHECK constraint failed", 3L)), "CHECK constraint");
    assertFound(
        schema(
            "absent",
            List.of(Map.of("table", "t", "whole_table", true, "columns", List.of(), "cells", 9L))),
        "table t, which this node's schema does not define");
    assertFound(
        schema("refused", Map.of("problem", "no key", "file", "a.sql", "line", 3L)),
        "no key (a.sql:3)");
    var query =
        LiveQueryReply.fromJson(Map.of("ms_per_sec_cost", 400.0, "sql", "SELECT 1", "id", "x"));
    assertFound(
        data(send("\"Stats\""), send("{\"Schema\":\"State\"}"), List.of(query)), "uses 400 ms");
  }

  @Test
  void reportsConflictsOnlyWhenPresent() {
    assertThat(DataChecks.conflicts(StatusReply.fromJson(send("\"Status\"")))).isEmpty();
    assertFound(
        DataChecks.conflicts(StatusReply.fromJson(Map.of("conflicts", 2L))),
        "2 rows are in conflict");
  }

  @Test
  void reportsMostlyUnusedDatabaseFile() {
    Object status = send("\"Status\"");
    assertThat(DataChecks.unusedSpace(StatusReply.fromJson(status))).isEmpty();
    long gib = 1L << 30;
    Object large = with(status, 5 * gib, "database_bytes");
    assertThat(
            DataChecks.unusedSpace(
                StatusReply.fromJson(with(large, 2 * gib, "database_free_bytes"))))
        .isEmpty();
    assertFound(
        DataChecks.unusedSpace(StatusReply.fromJson(with(large, 3 * gib, "database_free_bytes"))),
        "3072 of the 5120 MiB");
  }

  @Test
  void isolatedNodeIsNotReportedAsSlow() {
    Object isolated =
        with(
            with(with(stats(), 1L, "membership", "down"), 1L, "membership", "missed"),
            8L,
            "membership",
            "health");
    assertThat(peers(isolated))
        .singleElement()
        .satisfies(found -> assertThat(found.problem()).contains("is isolated: 1 member is down"));
  }

  @ParameterizedTest
  @CsvSource({"suspected", "down"})
  void nodeWithoutRespondingMemberIsNotReportedAsSlow(String state) {
    Object stats = with(with(stats(), 2L, "membership", state), 8L, "membership", "health");
    assertThat(peers(stats)).noneMatch(found -> found.problem().contains("too slowly"));
    assertFound(peers(with(stats, 1L, "membership", "alive")), "too slowly");
  }

  @Test
  void suggestsRemovingUnreachableAddressFromBootstrapList() {
    var peer =
        UnreachablePeerReply.fromJson(
            Map.of("addr", "127.0.0.1:1", "seconds", 600L, "why", "no response"));
    assertThat(
            peers(
                stats(), List.of(LagReply.fromJson(send("{\"Cluster\":\"Lag\"}"))), List.of(peer)))
        .singleElement()
        .satisfies(
            found -> assertThat(found.fix()).contains("remove it from any gossip.bootstrap"));
  }

  @Test
  void ignoresMemberThatLeftGracefully() {
    assertThat(peers(with(stats(), 1L, "membership", "down"))).isEmpty();
  }

  @Test
  void reportsFailingTemplate() {
    var template = new LinkedHashMap<String, @Nullable Object>();
    template.put("target", "/etc/proxy.conf");
    template.put("problem", null);
    assertThat(TemplateChecks.examine(List.of(TemplateReply.fromJson(template)))).isEmpty();
    template.put("problem", "the command ended with exit status 1");
    assertFound(
        TemplateChecks.examine(List.of(TemplateReply.fromJson(template))),
        "/etc/proxy.conf cannot be updated from its template: the command ended with exit status"
            + " 1");
    assertThat(
            TemplateChecks.examine(TemplatesComponent.STATUS.fetch(admin, TemplateReply::fromJson)))
        .isEmpty();
  }

  @Test
  void reportsFailedBackupUntilOneSucceeds() {
    var backup = new LinkedHashMap<String, @Nullable Object>();
    backup.put("made_at", null);
    backup.put("failed_at", "2026-05-01T12:00:00Z");
    backup.put("failed_reason", "disk full");

    assertFound(
        BackupChecks.examine(ComponentStats.Backup.fromJson(backup)),
        "disk full; no earlier backup is known");
    assertThat(BackupChecks.examine(ComponentStats.Backup.fromJson(backup)).getFirst().level())
        .isEqualTo(Finding.Level.FAULT);
    backup.put("default_folder", true);
    assertThat(BackupChecks.examine(ComponentStats.Backup.fromJson(backup)).getFirst().level())
        .isEqualTo(Finding.Level.NOTICE);
    backup.put("made_at", "2026-04-01T12:00:00Z");
    assertFound(
        BackupChecks.examine(ComponentStats.Backup.fromJson(backup)),
        "last successful backup was at 2026-04-01");
    backup.put("made_at", "2026-05-01T13:00:00Z");
    assertThat(BackupChecks.examine(ComponentStats.Backup.fromJson(backup))).isEmpty();
    backup.put("retention_failed_reason", "access denied");
    assertFound(
        BackupChecks.examine(ComponentStats.Backup.fromJson(backup)),
        "old backups may accumulate: access denied");
    backup.put("waiting", true);
    assertFound(
        BackupChecks.examine(ComponentStats.Backup.fromJson(backup)),
        "no scheduled backup until it has caught up");
    assertThat(BackupChecks.examine(StatsReply.fromJson(stats()).backup())).isEmpty();
  }

  @Test
  void reportsAClusterThatHasMissedTwoBackups() {
    var latest =
        new LatestBackup("web-1", Instant.parse("2026-05-01T12:00:00Z"), Duration.ofDays(1));
    assertThat(BackupChecks.ofCluster(latest, Instant.parse("2026-05-03T12:00:00Z"))).isEmpty();
    assertFound(
        BackupChecks.ofCluster(latest, Instant.parse("2026-05-03T14:00:00Z")),
        "web-1 made the last known one at 2026-05-01");
  }

  @Test
  void reportsLowOpenFileLimit() {
    String line = "Max open files            %s                 524288               files\n";
    assertFound(OpenFileChecks.of(line.formatted("1024")), "limited to 1024 open files");
    assertThat(OpenFileChecks.of(line.formatted("65536"))).isEmpty();
    assertThat(OpenFileChecks.of(line.formatted("unlimited"))).isEmpty();
  }
}
