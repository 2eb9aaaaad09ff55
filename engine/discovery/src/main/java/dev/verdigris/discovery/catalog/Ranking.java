package dev.verdigris.discovery.catalog;

import dev.verdigris.discovery.model.Instance;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The result of a lookup: the instances with the best evidence that they work.
///
/// @param instances may be empty, whatever the rank
public record Ranking(Rank rank, List<Instance> instances) {
  /// The kinds of evidence, best first.
  public enum Rank {
    /// The instance's owner or a peer confirms it.
    CURRENT,
    /// The service fails over, and another region confirms the instance.
    OTHER_REGION,
    /// The service fails open, and the instance is not in maintenance.
    FAIL_OPEN,
    /// The instance passed when this node became isolated, or when its region fell silent.
    LAST_KNOWN;

    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// Returns the instances of the first rank that has any. Every front end uses this function. It takes
  /// constant time if there is no selector, and the service is in one datacenter and has a healthy
  /// instance.
  ///
  /// @param datacenter null for all datacenters of this cluster
  /// @param onlyPassing whether to leave out instances with a warning
  /// @param selector null for all instances
  /// @param otherRegion supplies the instances to which this lookup may fail over
  public static Ranking of(
      ServiceView service,
      @Nullable String datacenter,
      boolean onlyPassing,
      @Nullable Predicate<Instance> selector,
      Supplier<List<Instance>> otherRegion) {
    List<Instance> healthy = service.select(service.healthy(onlyPassing), datacenter, selector);
    List<Instance> current =
        service.hasUnreachableNode()
            ? healthy.stream().filter(each -> each.scope() != Instance.Scope.LAST_KNOWN).toList()
            : healthy;
    if (!current.isEmpty()) {
      return new Ranking(Rank.CURRENT, current);
    }
    List<Instance> remote = otherRegion.get();
    if (!remote.isEmpty() && remote.getFirst().scope() != Instance.Scope.LAST_KNOWN) {
      return new Ranking(Rank.OTHER_REGION, remote);
    }
    if (service.isFailOpen()) {
      List<Instance> all = service.select(service.instances(), datacenter, selector);
      List<Instance> usable = all.stream().filter(each -> !each.isInMaintenance()).toList();
      if (!usable.isEmpty() || remote.isEmpty()) {
        return new Ranking(Rank.FAIL_OPEN, usable);
      }
    }
    return new Ranking(Rank.LAST_KNOWN, healthy.isEmpty() ? remote : healthy);
  }
}
