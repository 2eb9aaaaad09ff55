package dev.verdigris.discovery.catalog;

import dev.verdigris.discovery.model.FailoverPolicy;
import dev.verdigris.discovery.model.Instance;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One evaluation of a lookup that may involve other regions. It fails over, and records how far
/// the result can be trusted. Not thread-safe.
public final class Lookup {
  /// A datacenter, and the catalog that has it.
  private record Target(Catalog catalog, String datacenter) {}

  private final Catalog catalog;
  private final boolean isForRouting;
  private final List<String> tried = new ArrayList<>(0);
  private List<String> ignoredChecks = List.of();
  private boolean isPartial;
  private long ageMillis;
  private @Nullable CompletableFuture<Void> arrival;

  /// @param isForRouting see [Coverage#require]
  public Lookup(Catalog catalog, boolean isForRouting) {
    this.catalog = catalog;
    this.isForRouting = isForRouting;
  }

  /// Returns whether the result may lack instances, because it comes from a region's summary.
  public boolean isPartial() {
    return isPartial;
  }

  /// Returns for how long the region of the result has been silent, or 0.
  public long ageMillis() {
    return ageMillis;
  }

  /// Returns whether the result is what the nodes of its region would return. Others must not be
  /// cached, and do not prove that something is absent.
  public boolean isCertain() {
    return !isPartial && ageMillis == 0;
  }

  /// Returns a future after which the lookup should be repeated once, or null if it should not wait.
  public @Nullable CompletableFuture<Void> arrival() {
    return arrival;
  }

  /// Returns the other datacenters that a failover has considered, in order.
  public List<String> tried() {
    return tried;
  }

  /// Runs `reader` on a service of a catalog.
  ///
  /// @param service may be [Coverage#EVERYTHING]
  public <T> T read(Catalog source, String service, Supplier<T> reader) {
    Coverage coverage = source.coverage();
    CompletableFuture<Void> before = coverage.require(service, isForRouting);
    T result = reader.get();
    CompletableFuture<Void> missing =
        before != null ? before : coverage.require(service, isForRouting);
    long age = coverage.ageMillis();
    ageMillis = Math.max(ageMillis, age);
    isPartial |= missing != null;
    if (missing != null && !missing.isDone() && age == 0) {
      arrival = arrival == null ? missing : CompletableFuture.allOf(arrival, missing);
    }
    return result;
  }

  /// Ranks the instances of the local datacenter, and those to which the service fails over.
  ///
  /// @param selector null for all instances
  public Ranking rank(
      ServiceView service, boolean onlyPassing, @Nullable Predicate<Instance> selector) {
    return rank(service, onlyPassing, selector, () -> targets(service));
  }

  /// Does the same for a lookup that has its own list of datacenters. Unknown ones are skipped.
  ///
  /// @param nearest how many of the nearest datacenters precede the list
  /// @param ignored the IDs of the checks that do not count, in any datacenter
  public Ranking rank(
      ServiceView service,
      boolean onlyPassing,
      Predicate<Instance> selector,
      int nearest,
      List<String> datacenters,
      List<String> ignored) {
    ignoredChecks = ignored;
    Stream<String> near =
        Stream.concat(
            catalog.datacenters().stream().skip(1), catalog.regions().stream().map(Lookup::nameOf));
    List<String> all = Stream.concat(near.distinct().limit(nearest), datacenters.stream()).toList();
    return rank(service.without(ignored), onlyPassing, selector, () -> named(all));
  }

  private Ranking rank(
      ServiceView service,
      boolean onlyPassing,
      @Nullable Predicate<Instance> selector,
      Supplier<List<Target>> targets) {
    Ranking best =
        Ranking.of(
            service,
            nameOf(catalog),
            onlyPassing,
            selector,
            () -> failOver(service.name(), targets.get(), onlyPassing, selector));
    if (best.rank() == Ranking.Rank.OTHER_REGION) {
      arrival = null; // Clients need some instances at once more than all of them.
    } else if (best.rank() == Ranking.Rank.LAST_KNOWN && !best.instances().isEmpty()) {
      Catalog region = catalog.region(best.instances().getFirst().node().datacenter());
      if (region != null) {
        read(region, service.name(), () -> best);
      }
    }
    return best;
  }

  /// Returns the confirmed instances of the first target that has any, or else last known ones.
  private List<Instance> failOver(
      String service,
      List<Target> targets,
      boolean onlyPassing,
      @Nullable Predicate<Instance> selector) {
    List<Instance> lastKnown = List.of();
    for (Target each : targets) {
      tried.add(each.datacenter);
      Supplier<List<Instance>> reader = () -> healthy(each, service, onlyPassing, selector);
      List<Instance> found =
          each.catalog.coverage().ageMillis() > 0
              ? reader.get()
              : read(each.catalog, service, reader);
      if (isConfirmed(found)) {
        return found;
      }
      lastKnown = lastKnown.isEmpty() ? found : lastKnown;
    }
    return lastKnown;
  }

  /// Returns the healthy instances of each region to which a service may fail over, in order, as
  /// far as this node has them already. Silent regions come last.
  public List<List<Instance>> standby(
      ServiceView service, boolean onlyPassing, @Nullable Predicate<Instance> selector) {
    return targets(service).stream()
        .map(each -> healthy(each, service.name(), onlyPassing, selector))
        .filter(found -> !found.isEmpty())
        .sorted(Comparator.comparing(found -> !isConfirmed(found)))
        .toList();
  }

  /// Returns whether a list of [#standby] is from a region that this node hears from.
  public static boolean isConfirmed(List<Instance> healthy) {
    return !healthy.isEmpty() && healthy.getFirst().scope() != Instance.Scope.LAST_KNOWN;
  }

  private List<Instance> healthy(
      Target target, String service, boolean onlyPassing, @Nullable Predicate<Instance> selector) {
    ServiceView view = target.catalog.service(service).without(ignoredChecks);
    return view.select(view.healthy(onlyPassing), target.datacenter, selector);
  }

  /// The local instances decide where a service fails over. If there are none, the first list of
  /// another region that names this one does, and then each region's instances for that region.
  private List<Target> targets(ServiceView service) {
    if (!service.isEmpty()) {
      FailoverPolicy policy = service.failover();
      return policy.isAny() ? regions(_ -> true) : named(policy.regions());
    }
    for (Catalog region : catalog.regions()) {
      List<String> listed = policyIn(region, service.name()).regions();
      if (listed.contains(nameOf(catalog))) {
        var names = new ArrayList<>(listed);
        if (!listed.contains(nameOf(region))) {
          names.addFirst(nameOf(region));
        }
        return named(names);
      }
    }
    return regions(region -> policyIn(region, service.name()).isAny());
  }

  /// Returns the policy that a service has in another region.
  public static FailoverPolicy policyIn(Catalog region, String service) {
    FailoverPolicy exported = region.coverage().failover(service);
    return exported == null ? region.service(service).failover() : exported;
  }

  private List<Target> regions(Predicate<Catalog> filter) {
    return catalog.regions().stream()
        .filter(filter)
        .map(each -> new Target(each, nameOf(each)))
        .toList();
  }

  private List<Target> named(List<String> names) {
    var targets = new LinkedHashSet<Target>();
    for (String name : names) {
      Catalog region = catalog.region(name);
      if (region != null) {
        targets.add(new Target(region, nameOf(region)));
      } else {
        catalog.datacenters().stream()
            .skip(1)
            .filter(name::equalsIgnoreCase)
            .forEach(each -> targets.add(new Target(catalog, each)));
      }
    }
    return List.copyOf(targets);
  }

  private static String nameOf(Catalog catalog) {
    return catalog.localNode().datacenter();
  }
}
