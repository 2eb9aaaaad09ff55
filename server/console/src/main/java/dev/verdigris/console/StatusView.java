package dev.verdigris.console;

import dev.verdigris.admin.AdminReply;
import dev.verdigris.admin.FieldWriter;
import dev.verdigris.admin.ProblemReply;
import java.util.List;

/// The health of this node, and the counters for the charts.
///
/// @param alive including this node
/// @param delayBuckets see [DelayHistogram#buckets]
record StatusView(
    String actor,
    String address,
    boolean isReady,
    List<ProblemReply> problems,
    int alive,
    int suspect,
    long down,
    long missingVersions,
    double missingMillis,
    long diskFreeBytes,
    double monotonicMillis,
    long localVersions,
    long remoteVersions,
    List<List<Number>> delayBuckets)
    implements AdminReply {
  @Override
  public void writeTo(FieldWriter json) {
    json.put("actor_id", actor);
    json.put("address", address);
    json.put("ready", isReady);
    json.put("problems", problems);
    json.put("alive", alive);
    json.put("suspect", suspect);
    json.put("down", down);
    json.put("missing_versions", missingVersions);
    json.put("missing_ms", missingMillis);
    json.put("disk_free_bytes", diskFreeBytes);
    json.put("monotonic_ms", monotonicMillis);
    json.put("local_versions", localVersions);
    json.put("remote_versions", remoteVersions);
    json.put("delay_buckets", delayBuckets);
  }
}
