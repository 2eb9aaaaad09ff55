package dev.verdigris.agent.verify;

import dev.verdigris.admin.VerifyProgress;
import dev.verdigris.admin.VerifyReply;
import dev.verdigris.model.ActorId;
import dev.verdigris.node.verify.RowReport;
import dev.verdigris.node.verify.VerifyReport;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The replies to [dev.verdigris.admin.VerifyClusterRequest], as `docs/reference/admin.md` describes them.
final class VerifyJson {
  private VerifyJson() {}

  static VerifyProgress progress(VerifyReport.Progress progress) {
    return new VerifyProgress(
        progress.table(),
        progress.tablesDone(),
        progress.tables(),
        progress.rows(),
        progress.peersDone(),
        progress.peers());
  }

  static VerifyReply report(
      VerifyReport report, Map<ActorId, String> names, @Nullable String schemaMismatch) {
    return new VerifyReply(
        schemaMismatch == null ? result(report) : "different",
        report.node().toString(),
        report.tables(),
        report.rows(),
        report.repaired(),
        report.unrepaired(),
        report.peers().stream().map(peer -> peer(peer, names.get(peer.actor()))).toList(),
        report.differences().stream().map(VerifyJson::difference).toList(),
        report.unreadable(),
        schemaMismatch);
  }

  private static String result(VerifyReport report) {
    if (report.unrepaired() > 0) {
      return "different";
    }
    if (!report.isComplete()) {
      return "incomplete";
    }
    return report.repaired() > 0 ? "repaired" : "equal";
  }

  private static VerifyReply.Peer peer(VerifyReport.PeerResult peer, @Nullable String name) {
    return new VerifyReply.Peer(
        peer.actor().toString(),
        name,
        peer.address().toString(),
        peer.status().state().name().toLowerCase(Locale.ROOT),
        peer.status().detail(),
        peer.bytes());
  }

  private static VerifyReply.Difference difference(RowReport row) {
    return new VerifyReply.Difference(
        row.difference().node().toString(),
        row.table(),
        row.difference().keyText(),
        row.columns(),
        row.kind(),
        row.outcome());
  }
}
