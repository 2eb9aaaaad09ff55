package dev.verdigris.discovery.catalog;

import dev.verdigris.discovery.model.FailoverPolicy;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.healthprotocol.NodeLiveness;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The instances of one service at one index. Immutable: a change to the service replaces the view,
/// so a front end may cache what it derives from it by identity or by [#index].
///
/// A view of a large service only records how it differs from its predecessor. Its lists are built
/// by the first reader, or when enough changes have accumulated to share that cost.
public final class ServiceView {
  /// The lists are built when there is one pending change for this many instances.
  private static final int INSTANCES_PER_PENDING_CHANGE = 8;

  private static final Comparator<Instance> ORDER =
      Comparator.<Instance, String>comparing(each -> each.node().name())
          .thenComparing(each -> each.service().id());

  private sealed interface State {}

  /// @param changes the number of removals and additions since the last [Lists]
  private record Pending(State earlier, List<Instance> removed, List<Instance> added, int changes)
      implements State {}

  /// @param onlyDatacenter the datacenter of all instances; null if there are several or none
  private record Lists(
      List<Instance> all,
      List<Instance> healthy,
      List<Instance> passing,
      boolean isFailOpen,
      FailoverPolicy failover,
      @Nullable String onlyDatacenter)
      implements State {
    static Lists of(List<Instance> all) {
      Status worst = Status.PASSING;
      boolean failsOpen = false;
      Set<String> policies = Set.of();
      String common = all.isEmpty() ? null : all.getFirst().node().datacenter();
      for (Instance each : all) {
        worst = worst.worst(each.status());
        failsOpen |= "true".equals(each.service().meta().get(Service.FAIL_OPEN_KEY));
        String policy = each.service().meta().get(Service.FAILOVER_KEY);
        if (policy != null) {
          policies = policies.isEmpty() ? new TreeSet<>() : policies;
          policies.add(policy);
        }
        common = each.node().datacenter().equals(common) ? common : null;
      }
      List<Instance> healthy =
          worst == Status.CRITICAL ? filter(all, each -> each.status() != Status.CRITICAL) : all;
      List<Instance> passing =
          worst == Status.PASSING ? all : filter(healthy, each -> each.status() == Status.PASSING);
      return new Lists(all, healthy, passing, failsOpen, FailoverPolicy.of(policies), common);
    }
  }

  private final String name;
  private final long index;
  private final int size;
  private final int onUnreachableNodes;

  /// Readers may replace it concurrently, with equal values.
  private volatile State state;

  /// @param instances ordered by node name and ID
  ServiceView(String name, long index, List<Instance> instances) {
    this(name, index, instances.size(), countOnUnreachableNodes(instances), Lists.of(instances));
  }

  private ServiceView(String name, long index, int size, int onUnreachableNodes, State state) {
    this.name = name;
    this.index = index;
    this.size = size;
    this.onUnreachableNodes = onUnreachableNodes;
    this.state = state;
  }

  /// Returns the next view, in amortized constant time per change. It takes over the lists.
  ///
  /// @param removed objects that this view contains
  ServiceView with(List<Instance> removed, List<Instance> added, long newIndex) {
    State earlier = state;
    int changes =
        removed.size() + added.size() + (earlier instanceof Pending last ? last.changes : 0);
    var next =
        new ServiceView(
            name,
            newIndex,
            size + added.size() - removed.size(),
            onUnreachableNodes + countOnUnreachableNodes(added) - countOnUnreachableNodes(removed),
            changes == 0 ? earlier : new Pending(earlier, removed, added, changes));
    if (changes >= next.size / INSTANCES_PER_PENDING_CHANGE) {
      next.lists();
    }
    return next;
  }

  private static int countOnUnreachableNodes(List<Instance> instances) {
    int count = 0;
    for (Instance each : instances) {
      count += each.host().liveness() == NodeLiveness.UNREACHABLE ? 1 : 0;
    }
    return count;
  }

  private Lists lists() {
    State current = state;
    if (current instanceof Lists built) {
      return built;
    }
    Set<Instance> removed = Collections.newSetFromMap(new IdentityHashMap<>());
    var added = new ArrayList<Instance>();
    for (; current instanceof Pending pending; current = pending.earlier) {
      removed.addAll(pending.removed);
      added.addAll(pending.added);
    }
    var all = new ArrayList<>(((Lists) current).all);
    all.addAll(added);
    all.removeIf(removed::contains);
    all.sort(ORDER); // takes linear time for the part that is already sorted
    Lists built = Lists.of(List.copyOf(all));
    state = built;
    return built;
  }

  /// Returns the view in which some checks do not count.
  public ServiceView without(List<String> checkIds) {
    return checkIds.isEmpty()
        ? this
        : new ServiceView(
            name, index, instances().stream().map(each -> each.without(checkIds)).toList());
  }

  public boolean isEmpty() {
    return size == 0;
  }

  boolean hasUnreachableNode() {
    return onUnreachableNodes > 0;
  }

  /// Returns the name as the first instance spells it.
  public String name() {
    return isEmpty() ? name : instances().getFirst().service().name();
  }

  public long index() {
    return index;
  }

  /// Returns all instances, whatever their status, ordered by node name and ID.
  public List<Instance> instances() {
    return lists().all;
  }

  /// Returns the sorted union of the instances' tags.
  public SortedSet<String> tags() {
    var tags = new TreeSet<String>();
    instances().forEach(each -> tags.addAll(each.service().tags()));
    return tags;
  }

  /// Returns whether critical instances are available when no other instance is.
  public boolean isFailOpen() {
    return lists().isFailOpen;
  }

  public FailoverPolicy failover() {
    return lists().failover;
  }

  /// Returns the instances that should receive traffic, by their [Ranking] without other regions.
  ///
  /// @param datacenter null for all datacenters
  /// @param onlyPassing whether to leave out instances with a warning
  public List<Instance> available(@Nullable String datacenter, boolean onlyPassing) {
    return Ranking.of(this, datacenter, onlyPassing, null, List::of).instances();
  }

  /// Does the same as [#available(String, boolean)] among the instances that match `selector`.
  public List<Instance> available(
      @Nullable String datacenter, boolean onlyPassing, Predicate<Instance> selector) {
    return Ranking.of(this, datacenter, onlyPassing, selector, List::of).instances();
  }

  List<Instance> healthy(boolean onlyPassing) {
    return onlyPassing ? lists().passing : lists().healthy;
  }

  /// Filters instances of this view, and returns the same list if all are known to match.
  List<Instance> select(
      List<Instance> instances,
      @Nullable String datacenter,
      @Nullable Predicate<Instance> selector) {
    List<Instance> inDatacenter =
        datacenter == null || datacenter.equalsIgnoreCase(lists().onlyDatacenter)
            ? instances
            : filter(instances, each -> datacenter.equalsIgnoreCase(each.node().datacenter()));
    return selector == null ? inDatacenter : filter(inDatacenter, selector);
  }

  private static List<Instance> filter(List<Instance> all, Predicate<Instance> selector) {
    return all.stream().filter(selector).toList();
  }
}
