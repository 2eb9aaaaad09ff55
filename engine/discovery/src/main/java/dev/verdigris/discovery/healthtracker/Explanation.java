package dev.verdigris.discovery.healthtracker;

import dev.verdigris.discovery.catalog.Ranking;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.Status;
import java.util.List;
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
}
