package dev.verdigris.discovery.history;

import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.CatalogObserver;
import dev.verdigris.discovery.catalog.Lookup;
import dev.verdigris.discovery.catalog.MemoryCatalog;
import dev.verdigris.discovery.catalog.Ranking;
import dev.verdigris.discovery.catalog.Ranking.Rank;
import dev.verdigris.discovery.catalog.ServiceView;
import dev.verdigris.discovery.catalog.Topic;
import dev.verdigris.discovery.healthtracker.Explanation;
import dev.verdigris.discovery.healthtracker.HealthTracker;
import dev.verdigris.discovery.history.InstanceChange.State;
import dev.verdigris.discovery.history.InstanceChange.Subject;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.healthprotocol.NodeLiveness;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BinaryOperator;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Turns the edits of the catalog into changes of this node's answers. It runs after each step of the
/// health thread, while the evidence is still that which caused the edit.
///
/// It keeps no copy of the answers, because an edit supplies the previous views. It only remembers
/// [RecentRemovals], and the *fallbacks*: the instances that a lookup returns by another rank than the first.
public final class HistoryRecorder implements AutoCloseable {
  /// The views of an instance before and after a step.
  private record Edit(@Nullable Instance before, @Nullable Instance after) {}

  private final MemoryCatalog catalog;
  private final HealthTracker health;
  private final LongSupplier unixMillis;
  private final HistoryQueue queue;

  /// The services that wait for a task, because another region has changed.
  private final Set<String> failingOver = ConcurrentHashMap.newKeySet();

  private final Catalog.Watch readiness;

  // Confined to the health thread. Services are in lowercase.
  private final Map<String, Map<Subject, Edit>> edits = new TreeMap<>();

  /// Has an entry, which is usually empty, for each service that can have fallbacks.
  private final Map<String, Map<Subject, RankedInstance>> fallbacks = new HashMap<>();

  private final RecentRemovals removals = new RecentRemovals();
  private boolean mayStart = true;

  /// Starts to record as soon as the catalog is ready.
  public HistoryRecorder(
      MemoryCatalog catalog, HealthTracker health, LongSupplier unixMillis, HistoryQueue queue) {
    this.catalog = catalog;
    this.health = health;
    this.unixMillis = unixMillis;
    this.queue = queue;
    readiness = catalog.watch(Topic.Listing.NODES, this::startIfReady);
    startIfReady();
  }

  @Override
  public void close() {
    readiness.close();
    var _ =
        health.call(() -> {
          mayStart = false;
          catalog.setObserver(null);
          return true;
        });
  }

  private void startIfReady() {
    if (catalog.isReady() && queue.startedMillis().isEmpty()) {
      health.execute(() -> health.afterStep(this::start));
    }
  }

  /// Records only the exceptions, so that a restart does not fill the history with the whole catalog.
  private void start() {
    if (!mayStart) {
      return;
    }
    mayStart = false;
    long now = unixMillis.getAsLong();
    queue.start(now);
    catalog.setObserver(new Observer());
    var services = new TreeSet<String>();
    catalog.services().forEach(each -> services.add(lowercase(each.name())));
    catalog
        .regions()
        .forEach(region -> region.services().forEach(each -> services.add(lowercase(each.name()))));
    for (String service : services) {
      var exceptions = new LinkedHashMap<Subject, RankedInstance>();
      for (Instance each : catalog.service(service).instances()) {
        RankedInstance ranked = Objects.requireNonNull(RankedInstance.of(each));
        if (ranked.rank() == null) {
          exceptions.put(Subject.of(each), ranked);
        }
      }
      exceptions.putAll(updateFallbacks(service));
      exceptions
          .values()
          .forEach(each -> queue.add(now, () -> change(now, each, State.UNKNOWN, reason(each))));
    }
  }

  private final class Observer implements CatalogObserver {
    @Override
    public void onReplaced(String service, List<Instance> removed, List<Instance> added) {
      Map<Subject, Edit> edited = editsOf(service);
      BinaryOperator<Edit> combine = (first, last) -> new Edit(first.before, last.after);
      removed.forEach(each -> edited.merge(Subject.of(each), new Edit(each, null), combine));
      for (Instance each : added) {
        edited.merge(Subject.of(each), new Edit(null, each), combine);
        if (enablesFallbacks(each)) {
          fallbacks.putIfAbsent(service, Map.of());
        }
      }
    }

    @Override
    public void onRegionsChanged(Collection<String> services) {
      for (String each : services) {
        if (failingOver.add(each)) {
          health.execute(() -> {
            failingOver.remove(each);
            var _ = editsOf(lowercase(each));
          });
        }
      }
    }

    private Map<Subject, Edit> editsOf(String service) {
      if (edits.isEmpty()) {
        health.afterStep(HistoryRecorder.this::recordStep);
      }
      return edits.computeIfAbsent(service, _ -> new LinkedHashMap<>());
    }
  }

  private void recordStep() {
    long now = unixMillis.getAsLong();
    try {
      edits.forEach((service, edited) -> recordService(now, service, edited));
    } finally {
      edits.clear();
    }
  }

  private void recordService(long now, String service, Map<Subject, Edit> edited) {
    Map<Subject, RankedInstance> old = fallbacks.getOrDefault(service, Map.of());
    Map<Subject, RankedInstance> next =
        fallbacks.containsKey(service) || catalog.service(service).isEmpty()
            ? updateFallbacks(service)
            : old;
    old.keySet().forEach(each -> edited.computeIfAbsent(each, this::unedited));
    next.keySet().forEach(each -> edited.computeIfAbsent(each, this::unedited));
    edited.forEach((subject, edit) ->
        recordInstance(
            now,
            old.containsKey(subject) ? old.get(subject) : RankedInstance.of(edit.before),
            next.containsKey(subject) ? next.get(subject) : RankedInstance.of(edit.after)));
  }

  private Edit unedited(Subject subject) {
    Instance local = catalog.instance(subject.node(), subject.id());
    return local != null && Subject.of(local).equals(subject)
        ? new Edit(local, local)
        : new Edit(null, null);
  }

  /// Ranks a whole service in each of its datacenters, as `service explain` does.
  private Map<Subject, RankedInstance> updateFallbacks(String name) {
    ServiceView service = catalog.service(name);
    String local = catalog.localNode().datacenter();
    var datacenters = new TreeSet<>(List.of(local));
    boolean isPossible = false;
    for (Instance each : service.instances()) {
      datacenters.add(each.node().datacenter());
      isPossible |= enablesFallbacks(each);
    }
    var found = new LinkedHashMap<Subject, RankedInstance>();
    for (String datacenter : datacenters) {
      Ranking best =
          Ranking.of(
              service,
              datacenter,
              false,
              null,
              () -> datacenter.equalsIgnoreCase(local) ? standby(service) : List.of());
      if (best.rank() != Rank.CURRENT) {
        for (Instance each : best.instances()) {
          boolean isFailover = !each.node().datacenter().equalsIgnoreCase(datacenter);
          found.put(Subject.of(each), new RankedInstance(each, best.rank(), isFailover));
        }
      }
    }
    var _ = isPossible || !found.isEmpty() ? fallbacks.put(name, found) : fallbacks.remove(name);
    return found;
  }

  /// Unlike a lookup, this does not ask the other region to export more.
  private List<Instance> standby(ServiceView service) {
    List<List<Instance>> regions = new Lookup(catalog, true).standby(service, false, null);
    return regions.isEmpty() ? List.of() : regions.getFirst();
  }

  private static boolean enablesFallbacks(Instance instance) {
    Map<String, String> meta = instance.service().meta();
    return instance.scope() == Instance.Scope.LAST_KNOWN
        || meta.containsKey(Service.FAIL_OPEN_KEY)
        || meta.containsKey(Service.FAILOVER_KEY);
  }

  private void recordInstance(
      long now, @Nullable RankedInstance before, @Nullable RankedInstance after) {
    if (after != null && (before == null || after.differsFrom(before))) {
      Instance previous =
          before == null ? removals.takePredecessor(after.instance(), now) : before.instance();
      queue.add(now, () -> change(now, after, stateOf(before), cause(previous, before, after)));
    } else if (after == null && before != null) {
      removals.add(before.instance(), now);
      queue.add(
          now,
          () ->
              new InstanceChange(
                  now,
                  Subject.of(before.instance()),
                  before.address(),
                  stateOf(before),
                  State.ABSENT,
                  "none",
                  removalReason(before),
                  ""));
    }
  }

  private static InstanceChange change(
      long now, RankedInstance after, State before, String reason) {
    Rank rank = after.rank();
    Check failing = after.failingCheck();
    return new InstanceChange(
        now,
        Subject.of(after.instance()),
        after.address(),
        before,
        stateOf(after),
        rank == null ? "none" : rank.label(),
        reason,
        failing == null ? "" : failing.summary());
  }

  private static State stateOf(@Nullable RankedInstance ranked) {
    if (ranked == null) {
      return State.ABSENT;
    }
    return ranked.rank() == null ? State.LEFT_OUT : State.RETURNED;
  }

  /// Adds what has happened, where the reason for the new state does not show it.
  ///
  /// @param previous the last registration, even if the instance was absent just before
  private String cause(
      @Nullable Instance previous, @Nullable RankedInstance before, RankedInstance after) {
    String reason = reason(after);
    String difference =
        previous == null ? "" : RegistrationDifference.describe(previous, after.instance());
    if (!difference.isEmpty()) {
      return difference + "; " + reason;
    } else if (after.isFailover()) {
      return reason;
    } else if (before == null) {
      return (after.instance().isFromSql() ? "its row appeared; " : "it was registered; ") + reason;

    } else if (before.instance().isInMaintenance() && !after.instance().isInMaintenance()) {
      return "its maintenance ended; " + reason;
    }
    boolean isBack =
        before.instance().host().liveness() != NodeLiveness.ALIVE
            && after.instance().host().liveness() == NodeLiveness.ALIVE;
    return isBack ? "its agent is back; " + reason : reason;
  }

  private String reason(RankedInstance ranked) {
    Check failing = ranked.failingCheck();
    if (ranked.isFailover()) {
      return Explanation.failoverReason(ranked.instance());
    } else if (ranked.rank() == Rank.CURRENT && failing != null) {
      return "check " + failing.id() + InstanceChange.IS_WARNING;
    }
    return health.reason(ranked.instance(), ranked.rank());
  }

  private String removalReason(RankedInstance before) {
    Instance instance = before.instance();
    if (before.isFailover()) {
      return "the service no longer fails over to it";
    } else if (!catalog.isComplete(new Topic.OfService(instance.service().name()))) {
      return catalog.incompleteReason();
    } else if (catalog.node(instance.node().name()) == null) {
      return "its node was removed";
    }
    return instance.isFromSql()
        ? "the query " + instance.query() + " no longer returns its row"
        : "its registration was changed or removed";
  }

  private static String lowercase(String name) {
    return name.toLowerCase(Locale.ROOT);
  }
}
