package dev.verdigris.discovery.xds;

import com.google.protobuf.ByteString;
import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.Lookup;
import dev.verdigris.discovery.catalog.ServiceView;
import dev.verdigris.discovery.catalog.Topic;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// The resources that depend on the catalog. Each is built once for all of its subscribers, and
/// only while it has any. All methods must be called on the `xds` thread.
final class ResourceCache {
  /// Changes within this time are sent together.
  private static final Duration BATCH_DELAY = Duration.ofMillis(10);

  /// How often latency tiers and retained clusters are checked.
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

  /// How long the list of all clusters keeps a service that has lost its last instance, so that a
  /// redeployment does not make Envoy discard the cluster.
  private static final Duration CLUSTER_RETENTION = Duration.ofMinutes(10);

  /// The endpoints under one resource name.
  private final class Endpoints {
    private final String name;
    private final ServiceSelector selector;
    private final Set<AdsStream> subscribers = new HashSet<>();
    private final List<Catalog.Watch> watches;
    private final Runnable onChange;
    private ByteString encoded = ByteString.EMPTY;

    private Endpoints(String name) {
      this.name = name;
      this.selector = ServiceSelector.parse(name);
      this.onChange =
          () -> {
            outdated.add(name);
            scheduleRefresh();
          };
      this.watches = selector.topics().stream().map(each -> catalog.watch(each, onChange)).toList();
    }

    /// Subscribers of an incomplete service keep the endpoints that they have.
    private void rebuild() {
      var topic = new Topic.OfService(selector.service());
      boolean wasComplete = catalog.isComplete(topic);
      var lookup = new Lookup(catalog, true);
      List<EndpointGroup> groups =
          EndpointGroup.of(
              selector.select(catalog, lookup, config.onlyPassing()),
              node -> config.nearestFirst() ? tiers.of(node) : 0);
      ByteString next = XdsMessages.endpoints(name, groups);
      CompletableFuture<Void> arrival = lookup.arrival();
      if (arrival != null && groups.isEmpty()) { // another region may have what its summary lacks
        var _ = arrival.thenRun(onChange);
      } else if (wasComplete && catalog.isComplete(topic) && !next.equals(encoded)) {
        encoded = next;
        subscribers.forEach(stream -> stream.onEndpointsChanged(name));
      }
    }
  }

  private final Catalog catalog;
  private final XdsConfig config;
  private final XdsLimits limits;
  private final XdsStats stats;
  private final ScheduledExecutorService thread;
  private final StableTiers tiers;
  private final Set<AdsStream> streams = new HashSet<>();
  private final Map<String, Endpoints> endpoints = new HashMap<>();
  private int subscriptionCount;

  /// The names of all clusters, each with the time since which its service is missing, if it is.
  private final Map<String, @Nullable Long> allClusters = new TreeMap<>();

  /// Set while a stream subscribes to all clusters.
  private Catalog.@Nullable Watch servicesWatch;

  // Catalog watchers set these on other threads.
  private final Set<String> outdated = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean areClustersOutdated = new AtomicBoolean();
  private final AtomicBoolean isRefreshScheduled = new AtomicBoolean();

  ResourceCache(
      Catalog catalog,
      XdsConfig config,
      XdsLimits limits,
      XdsStats stats,
      ScheduledExecutorService thread) {
    this.catalog = catalog;
    this.config = config;
    this.limits = limits;
    this.stats = stats;
    this.thread = thread;
    this.tiers = new StableTiers(catalog);
    long pollNanos = POLL_INTERVAL.toNanos();
    var _ = thread.scheduleWithFixedDelay(this::poll, pollNanos, pollNanos, TimeUnit.NANOSECONDS);
  }

  int streamCount() {
    return streams.size();
  }

  void add(AdsStream stream) {
    streams.add(stream);
    stats.streams.set(streams.size());
  }

  /// Removes a stream that has ended all its subscriptions.
  void remove(AdsStream stream) {
    streams.remove(stream);
    stats.streams.set(streams.size());
    if (servicesWatch != null && streams.stream().noneMatch(AdsStream::wantsAllClusters)) {
      servicesWatch.close();
      servicesWatch = null;
      allClusters.clear();
    }
  }

  /// Returns the limit that a change of subscriptions would exceed, or null.
  @Nullable String exceededLimit(ResourceType type, Set<String> added) {
    if (subscriptionCount + added.size() > limits.subscriptionsMax()) {
      return limits.subscriptionsMax() + " xDS subscriptions";
    }
    if (type == ResourceType.ENDPOINTS) {
      long created = added.stream().filter(name -> !endpoints.containsKey(name)).count();
      if (endpoints.size() + created > limits.resourcesMax()) {
        return limits.resourcesMax() + " xDS endpoint lists";
      }
    }
    return null;
  }

  void subscribe(AdsStream stream, ResourceType type, String name) {
    subscriptionCount++;
    if (type == ResourceType.ENDPOINTS) {
      Endpoints resource = endpoints.computeIfAbsent(name, Endpoints::new);
      if (resource.subscribers.isEmpty()) {
        resource.rebuild();
      }
      resource.subscribers.add(stream);
      stats.resources.set(endpoints.size());
    }
  }

  void unsubscribe(AdsStream stream, ResourceType type, String name) {
    subscriptionCount--;
    Endpoints resource = type == ResourceType.ENDPOINTS ? endpoints.get(name) : null;
    if (resource != null && resource.subscribers.remove(stream) && resource.subscribers.isEmpty()) {
      resource.watches.forEach(Catalog.Watch::close);
      endpoints.remove(name);
      stats.resources.set(endpoints.size());
    }
  }

  /// Returns the encoded endpoints under a name that has a subscriber; empty if they are unknown.
  ByteString endpoints(String name) {
    return Objects.requireNonNull(endpoints.get(name)).encoded;
  }

  /// Returns the lowercase names of all services, or null if some are unknown, and starts to track them.
  @Nullable Set<String> allClusters() {
    if (servicesWatch == null) {
      servicesWatch =
          catalog.watch(
              Topic.Listing.SERVICES,
              () -> {
                areClustersOutdated.set(true);
                scheduleRefresh();
              });
      updateClusters();
    }
    return catalog.isComplete(Topic.Listing.SERVICES) ? allClusters.keySet() : null;
  }

  /// Ends all streams, which releases their watches.
  void close() {
    List.copyOf(streams).forEach(AdsStream::onCancel);
  }

  private void scheduleRefresh() {
    if (isRefreshScheduled.compareAndSet(false, true)) {
      try {
        var _ = thread.schedule(this::refresh, BATCH_DELAY.toNanos(), TimeUnit.NANOSECONDS);
      } catch (RejectedExecutionException _) {
        // The server has been closed.
      }
    }
  }

  private void poll() {
    if (tiers.update()) {
      outdated.addAll(endpoints.keySet());
    }
    if (allClusters.values().stream().anyMatch(Objects::nonNull)) {
      areClustersOutdated.set(true);
    }
    refresh();
  }

  private void refresh() {
    isRefreshScheduled.set(false);
    if (areClustersOutdated.getAndSet(false) && servicesWatch != null && updateClusters()) {
      streams.forEach(AdsStream::onAllClustersChanged);
    }
    for (String name : List.copyOf(outdated)) {
      outdated.remove(name);
      Endpoints resource = endpoints.get(name);
      if (resource != null) {
        resource.rebuild();
      }
    }
    List.copyOf(streams).forEach(AdsStream::sendPending);
  }

  /// Returns whether a cluster was added or removed.
  private boolean updateClusters() {
    var present = new HashSet<String>();
    for (ServiceView service : catalog.services()) {
      present.add(service.name().toLowerCase(Locale.ROOT));
    }
    long nowNanos = System.nanoTime();
    boolean hasNew = !allClusters.keySet().containsAll(present);
    allClusters.replaceAll((_, since) -> since == null ? Long.valueOf(nowNanos) : since);
    present.forEach(name -> allClusters.put(name, null));
    boolean hasExpired =
        allClusters
            .values()
            .removeIf(since -> since != null && nowNanos - since >= CLUSTER_RETENTION.toNanos());
    return hasNew || hasExpired;
  }
}
