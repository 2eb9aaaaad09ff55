package dev.verdigris.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.admin.AdminReply;
import dev.verdigris.admin.ApplyActions;
import dev.verdigris.admin.BlameReply;
import dev.verdigris.admin.CancelReply;
import dev.verdigris.admin.ConflictReply;
import dev.verdigris.admin.DigestReply;
import dev.verdigris.admin.HealthReply;
import dev.verdigris.admin.JsonFields;
import dev.verdigris.admin.LagReply;
import dev.verdigris.admin.LiveQueryDetailReply;
import dev.verdigris.admin.LiveQueryReply;
import dev.verdigris.admin.MemberReply;
import dev.verdigris.admin.MembershipStateReply;
import dev.verdigris.admin.MissingFieldException;
import dev.verdigris.admin.NodeNameReply;
import dev.verdigris.admin.ProblemReply;
import dev.verdigris.admin.RecoverRows;
import dev.verdigris.admin.ReleaseReply;
import dev.verdigris.admin.SchemaStateReply;
import dev.verdigris.admin.StatementReply;
import dev.verdigris.admin.StatsReply;
import dev.verdigris.admin.StatusReply;
import dev.verdigris.admin.SyncStateReply;
import dev.verdigris.admin.UnreachablePeerReply;
import dev.verdigris.admin.VacuumProgress;
import dev.verdigris.admin.VerifyProgress;
import dev.verdigris.admin.VerifyReply;
import dev.verdigris.admin.VersionCheckReply;
import dev.verdigris.admin.VersionStateReply;
import dev.verdigris.agent.users.UserReply;
import dev.verdigris.backup.component.UnmanagedBackupsReply;
import dev.verdigris.bridge.GatewayReply;
import dev.verdigris.bridge.HeldChangeReply;
import dev.verdigris.discovery.admin.ExplanationReply;
import dev.verdigris.discovery.admin.InstanceReply;
import dev.verdigris.discovery.admin.RegistrationReply;
import dev.verdigris.discovery.historyservice.HistoryReply;
import dev.verdigris.json.JsonTrees;
import dev.verdigris.pki.CaStatusReply;
import dev.verdigris.pki.CertifiedNodeReply;
import dev.verdigris.pki.JoinTokenReply;
import dev.verdigris.templates.component.TemplateReply;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks the reply records against frames that nodes of release 0.6.0 have sent. A record that writes
/// a frame again has also read all its fields.
class ReleasedRepliesTest {
  /// Each line has the name of a request, a space and a frame. Only the directory in paths was changed.
  private static final String RECORDING = "admin-replies-0.6.0.txt";

  /// In these replies and fields, the release ordered the fields differently in each process.
  private static final Set<String> UNORDERED =
      Set.of(
          "Cluster.Names",
          "Actor.Version",
          "Backups.Unmanaged",
          "Bridge.status",
          "Bridge.held",
          "memory");

  record Frame(String request, String text) {
    Object value() {
      return JsonFields.required(
          JsonTrees.parseFirst(text.getBytes(StandardCharsets.UTF_8)), "Json");
    }
  }

  static List<Frame> frames() throws IOException {
    try (InputStream file = ReleasedRepliesTest.class.getResourceAsStream(RECORDING)) {
      return new String(file.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .map(line -> line.split(" ", 2))
          .map(parts -> new Frame(parts[0], parts[1]))
          .toList();
    }
  }

  @ParameterizedTest
  @MethodSource("frames")
  void recordWritesTheFrameThatItHasRead(Frame frame) {
    Object released = frame.value();
    Object written =
        released instanceof List
            ? JsonFields.elements(released, each -> rewrite(frame.request(), each))
            : rewrite(frame.request(), released);

    assertThat("{\"Json\":" + JsonTrees.toText(written) + "}").isEqualTo(frame.text());
  }

  @Test
  void statisticsWithoutARequiredSectionAreRejected() {
    assertThatThrownBy(() -> StatsReply.fromJson(Map.of("peers", 1L)))
        .isInstanceOf(MissingFieldException.class)
        .hasMessageContaining("`membership`");
  }

  private static Object rewrite(String request, Object released) {
    Map<String, @Nullable Object> written = read(request, released).toJson();
    if (request.equals("Service.History")) {
      written.keySet().removeAll(Set.of("requests", "more_requests")); // added since
    }
    written.replaceAll(
        (name, value) -> inReleasedOrder(name, value, JsonFields.at(released, name)));
    return Objects.requireNonNull(inReleasedOrder(request, written, released));
  }

  private static @Nullable Object inReleasedOrder(
      String name, @Nullable Object written, @Nullable Object released) {
    return UNORDERED.contains(name) && Objects.equals(written, released) ? released : written;
  }

  private static AdminReply read(String request, Object json) {
    return switch (request) {
      case "Version" -> ReleaseReply.fromJson(json);
      case "Status" -> StatusReply.fromJson(json);
      case "Health" -> HealthReply.fromJson(json);
      case "Problems" -> ProblemReply.fromJson(json);
      case "Stats" -> StatsReply.fromJson(json);
      case "Digest" -> DigestReply.fromJson(json);
      case "Conflicts" -> ConflictReply.fromJson(json);
      case "Blame" -> BlameReply.fromJson(json);
      case "Cluster.Members" -> MemberReply.fromJson(json);
      case "Cluster.MembershipStates" -> MembershipStateReply.fromJson(json);
      case "Cluster.Names" -> NodeNameReply.fromJson(json);
      case "Cluster.Unreached" -> UnreachablePeerReply.fromJson(json);
      case "Cluster.Lag" -> LagReply.fromJson(json);
      case "Sync.Lag" -> LagReply.fromJson(json);
      case "Sync.Generate" -> SyncStateReply.fromJson(json);
      case "Sync.CheckBookieConsistency" -> VersionCheckReply.fromJson(json);
      case "Actor.Version" -> VersionStateReply.fromJson(json);
      case "Schema.State" -> SchemaStateReply.fromJson(json);
      case "Subs.List" -> LiveQueryReply.fromJson(json);
      case "Subs.Info" -> LiveQueryDetailReply.fromJson(json);
      case "Statements.List" -> StatementReply.fromJson(json);
      case "Statements.Cancel" -> CancelReply.fromJson(json);
      case "Templates.Status" -> TemplateReply.fromJson(json);
      case "Backups.Unmanaged" -> UnmanagedBackupsReply.fromJson(json);
      case "Pki.ListTokens" -> JoinTokenReply.fromJson(json);
      case "Pki.ListNodes" -> CertifiedNodeReply.fromJson(json);
      case "Pki.Status" -> CaStatusReply.fromJson(json);
      case "User.List" -> UserReply.fromJson(json);
      case "Service.List" -> InstanceReply.fromJson(json);
      case "Service.Explain" -> ExplanationReply.fromJson(json);
      case "Service.Export" -> RegistrationReply.fromJson(json);
      case "Vacuum" -> VacuumProgress.fromJson(json);
      case "ApplyActions" -> ApplyActions.Count.fromJson(json);
      case "Service.History" -> HistoryReply.fromJson(json);
      case "Bridge.status" -> GatewayReply.fromJson(json);
      case "Bridge.held" -> HeldChangeReply.fromJson(json);
      case "Recover" ->
          Objects.requireNonNullElse(
              RecoverRows.Progress.fromJson(json), RecoverRows.Result.fromJson(json));
      case "Cluster.Verify" ->
          Objects.requireNonNullElse(VerifyProgress.fromJson(json), VerifyReply.fromJson(json));
      default -> throw new AssertionError("no record for " + request);
    };
  }
}
