package dev.verdigris.discovery.healthtracker;

import dev.verdigris.discovery.catalog.Ranking;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.Status;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Why this node does or does not return an instance.
///
/// @param rank the evidence by which a lookup in the instance's datacenter, or a failover, includes it;
///     null if none does
public record Explanation(
    Instance instance, Ranking.@Nullable Rank rank, String reason, List<Observation> observations) {
  /// What one node has found.
  ///
  /// @param subject `agent`, `port`, `checks`, or `check` and the check's ID
  /// @param sinceMillis the Unix time, by the observer's clock, since which this holds; 0 if unknown
  public record Observation(
      String observer, String subject, String result, long sinceMillis, String detail) {
    static Observation of(String owner, Check check) {
      return new Observation(
          owner,
          "check " + check.id(),
          check.status().label(),
          check.changedAtMillis(),
          check.detail());
    }

    private Map<String, Object> toJson() {
      var json = new LinkedHashMap<String, Object>();
      json.put("observer", observer);
      json.put("subject", subject);
      json.put("result", result);
      json.put("since", sinceMillis);
      json.put("detail", detail);
      return json;
    }
  }

  /// Returns why a lookup includes an instance of another datacenter.
  public static String failoverReason(Instance remote) {
    return "no local instance is healthy, so the service fails over to "
        + remote.node().datacenter();
  }

  /// Returns whether an instance is anything other than passing, supervised and returned.
  public static boolean isException(Instance instance) {
    return instance.status() != Status.PASSING
        || instance.isUnsupervised()
        || instance.scope() == Instance.Scope.LAST_KNOWN;
  }

  public String evidence() {
    return rank == null ? "none" : rank.label();
  }

  public boolean isReturned() {
    return rank != null;
  }

  public Map<String, Object> toJson() {
    var json = new LinkedHashMap<String, Object>();
    json.put("service", instance.service().name());
    json.put("id", instance.service().id());
    json.put("node", instance.node().name());
    json.put("datacenter", instance.node().datacenter());
    json.put("address", instance.address());
    json.put("port", (long) instance.service().port());
    json.put("query", Objects.requireNonNullElse(instance.query(), ""));
    json.put("status", instance.status().label());
    json.put("returned", isReturned());
    json.put("evidence", evidence());
    json.put("unsupervised", instance.isUnsupervised());
    json.put("reason", reason);
    json.put("observations", observations.stream().map(Observation::toJson).toList());
    return json;
  }
}
