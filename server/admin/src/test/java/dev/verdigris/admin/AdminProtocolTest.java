package dev.verdigris.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.json.JsonTrees;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.DbVersion;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Pins the wire format, which Corrosion's tools and older releases also use.
class AdminProtocolTest {
  private static final String ACTOR = "01020304-0506-4708-890a-0b0c0d0e0f10";

  private static Object parse(String text) {
    return Objects.requireNonNull(JsonTrees.parseFirst(text.getBytes(StandardCharsets.UTF_8)));
  }

  private static Object transmit(Object json) {
    return Objects.requireNonNull(
        JsonTrees.parseFirst(JsonTrees.toText(json).getBytes(StandardCharsets.UTF_8)));
  }

  private static void assertWireForm(AdminCommand command, String singleQuoted) {
    String text = singleQuoted.replace('\'', '"');
    assertThat(command.encode()).isEqualTo(text);
    assertThat(AdminCommand.fromJson(parse(text))).isEqualTo(command);
  }

  @ParameterizedTest
  @EnumSource
  void basicCommandSurvivesARoundTrip(BasicCommand command) {
    assertThat(AdminCommand.fromJson(parse(command.encode()))).isEqualTo(command);
  }

  @Test
  void basicCommandsKeepTheirNames() {
    assertThat(
            Stream.of(BasicCommand.values())
                .map(command -> command.encode().replaceAll("[\"{}]", "")))
        .contains(
            "Ping Status Health Version Checkpoint Shutdown Stats Digest Conflicts Config ReloadDicts Plumtree:Stats Cluster:Members Cluster:MembershipStates Cluster:Rejoin Cluster:Lag Cluster:Unreached Sync:Generate Sync:Lag Sync:CheckBookieConsistency Sync:ReconcileGaps Schema:State Schema:Sql Subs:List Log:Reset"
                .split(" "));
  }

  @Test
  void commandsWithArgumentsKeepTheirWireForm() {
    var version = new AdminCommand.VersionId(ActorId.parse(ACTOR), new DbVersion(3));
    String arguments = "{'actor_id':'" + ACTOR + "','version':3}";
    assertWireForm(new AdminCommand.Reload(false), "'Reload'");
    assertWireForm(new AdminCommand.Reload(true), "{'Reload':{'allow_destructive':true}}");
    assertWireForm(
        new AdminCommand.Vacuum(Duration.ofSeconds(5)), "{'Vacuum':{'max_wait_seconds':5}}");
    assertWireForm(new AdminCommand.SetClusterId(7), "{'Cluster':{'SetId':7}}");
    assertWireForm(new AdminCommand.SetLogFilter("info"), "{'Log':{'Set':{'filter':'info'}}}");
    assertWireForm(
        new AdminCommand.DescribeLiveQuery("ab", null),
        "{'Subs':{'Info':{'hash':'ab','id':null}}}");
    assertWireForm(
        new AdminCommand.DescribeVersion(version), "{'Actor':{'Version':" + arguments + "}}");
    assertWireForm(
        new AdminCommand.MergeParkedVersion(version),
        "{'Sync':{'ProcessBufferedChanges':" + arguments + "}}");
  }

  @Test
  void vacuumWithoutArgumentsWaitsThirtySeconds() {
    assertThat(AdminCommand.fromJson("Vacuum"))
        .isEqualTo(new AdminCommand.Vacuum(Duration.ofSeconds(30)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'Cluster':{'SetId':65536}}",
        "{'Vacuum':{'max_wait_seconds':0}}",
        "{'Actor':{'Version':{'actor_id':'x','version':1}}}",
        "{'Reload':true}",
        "'Members'"
      })
  void invalidCommandIsRejected(String singleQuoted) {
    assertThat(AdminCommand.fromJson(parse(singleQuoted.replace('\'', '"')))).isNull();
  }

  @Test
  void repliesSurviveARoundTrip() {
    var status =
        new StatusReply(
            new StatusReply.Instance(
                "1.0",
                ACTOR,
                "web-1",
                42,
                "2026-01-01T00:00:00Z",
                7,
                List.of("127.0.0.1:80"),
                "127.0.0.1:81"),
            new StatusReply.Database("/db", 4096, 1024, 512),
            2,
            3,
            4,
            new HealthReply(
                new HealthReply.Condition("unwell", "2026-01-01T00:00:00Z", "disk full", 5, true),
                new HealthReply.Members(6, 7, 8),
                new LagReply.Total(9, 1.5, 10, 11),
                12,
                List.of()));
    assertThat(StatusReply.fromJson(transmit(status.toJson()))).isEqualTo(status);
    var digest = new DigestReply(5, "aa", "bb");
    assertThat(DigestReply.fromJson(transmit(digest.toJson()))).isEqualTo(digest);
    var progress = new VacuumProgress("copying", 1, 2);
    assertThat(VacuumProgress.fromJson(transmit(progress.toJson()))).isEqualTo(progress);
    var sync =
        new SyncStateReply(
            ACTOR,
            Map.of(ACTOR, 9L),
            Map.of(ACTOR, List.of(new SyncStateReply.Range(1, 2))),
            Map.of(ACTOR, Map.of("3", List.of(new SyncStateReply.Range(4, 5)))));
    assertThat(SyncStateReply.fromJson(transmit(sync.toJson()))).isEqualTo(sync);
  }
}
