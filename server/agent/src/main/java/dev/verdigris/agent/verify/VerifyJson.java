package dev.verdigris.agent.verify;

import dev.verdigris.model.ActorId;
import dev.verdigris.node.verify.RowReport;
import dev.verdigris.node.verify.VerifyReport;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The replies to [dev.verdigris.admin.VerifyClusterRequest], as `docs/reference/admin.md` describes them.
final class VerifyJson {
  private VerifyJson() {}

  static Map<String, Object> progress(VerifyReport.Progress progress) {
    var json = new LinkedHashMap<String, Object>();
    json.put("table", progress.table());
    json.put("tables_done", (long) progress.tablesDone());
    json.put("tables", (long) progress.tables());
    json.put("rows", progress.rows());
    json.put("peers_done", (long) progress.peersDone());
    json.put("peers", (long) progress.peers());
    return Map.of("progress", json);
  }

  static Map<String, Object> report(
      VerifyReport report, Map<ActorId, String> names, @Nullable String schemaMismatch) {
    var json = new LinkedHashMap<String, Object>();
    json.put("result", schemaMismatch == null ? result(report) : "different");
    json.put("node", report.node().toString());
    json.put("tables", (long) report.tables());
    json.put("rows", report.rows());
    json.put("repaired", report.repaired());
    json.put("unrepaired", report.unrepaired());
    json.put(
        "peers", report.peers().stream().map(peer -> peer(peer, names.get(peer.actor()))).toList());
    json.put("differences", report.differences().stream().map(VerifyJson::difference).toList());
    json.put("unreadable_tables", report.unreadable());
    if (schemaMismatch != null) {
      json.put("schema_mismatch", schemaMismatch);
    }
    return json;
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

  private static Map<String, Object> peer(VerifyReport.PeerResult peer, @Nullable String name) {
    var json = new LinkedHashMap<String, Object>();
    json.put("actor_id", peer.actor().toString());
    if (name != null) {
      json.put("name", name);
    }
    json.put("address", peer.address().toString());
    json.put("status", peer.status().state().name().toLowerCase(Locale.ROOT));
    json.put("detail", peer.status().detail());
    json.put("bytes", peer.bytes());
    return json;
  }

  private static Map<String, Object> difference(RowReport row) {
    var json = new LinkedHashMap<String, Object>();
    json.put("node", row.difference().node().toString());
    json.put("table", row.table());
    json.put("key", row.difference().keyText());
    json.put("columns", row.columns());
    json.put("kind", row.kind());
    json.put("outcome", row.outcome());
    return json;
  }
}
