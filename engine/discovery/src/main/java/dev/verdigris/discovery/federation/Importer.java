package dev.verdigris.discovery.federation;

import dev.verdigris.discovery.bridge.Freshness;
import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.Lookup;
import dev.verdigris.discovery.catalog.ServiceView;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/// Keeps [Catalog#regions] equal to the imported rows, and collects what lookups need from other
/// regions. Not thread-safe.
public final class Importer {
  /// How often a host renews the interests that its lookups still have.
  public static final Duration RENEWAL_PERIOD = Duration.ofMinutes(5);

  /// How long a stored interest lasts. A host leaves one alone that outlasts two more periods.
  public static final Duration INTEREST_LIFETIME = RENEWAL_PERIOD.multipliedBy(3);

  /// @param bytesMax the memory for all regions. Each gets an equal part, so none displaces another
  /// @param lastKnownMax how long the instances of a silent region remain a last resort
  /// @param isWan whether instances have their WAN addresses
  public record Settings(long bytesMax, Duration lastKnownMax, boolean isWan) {}

  /// The importer's environment. Any thread may call it.
  public interface Host {
    long unixMillis();

    /// Arranges for a call of [#renewInterests], and returns a future that completes when a lookup
    /// has waited long enough.
    CompletableFuture<Void> onNewDemand();

    void onBug(Throwable bug);
  }

  private final Catalog local;
  private final Host host;
  private final Map<String, RemoteRegion> regions = new TreeMap<>();

  /// The changed services on which a local lookup may depend.
  private final Set<String> failingOver = new TreeSet<>();

  private Settings settings;
  private List<RegionStore.Region> rows = List.of();
  private long renewedNanos;

  public Importer(Catalog local, Settings settings, Host host, long nowNanos) {
    this.local = local;
    this.settings = settings;
    this.host = host;
    this.renewedNanos = nowNanos;
  }

  /// Takes effect when everything is loaded again.
  public void reconfigure(Settings next) {
    settings = next;
  }

  /// Reads the regions and the interests again, and what depends on them.
  ///
  /// @param readsAll whether to read every service too
  public void loadRegions(RegionStore store, boolean readsAll) {
    rows = store.regions(local.localNode().datacenter());
    Set<String> names = rows.stream().map(RegionStore.Region::name).collect(Collectors.toSet());
    boolean needsAll = readsAll || !regions.keySet().equals(names);
    for (String name : List.copyOf(regions.keySet())) {
      if (!names.contains(name)) {
        Objects.requireNonNull(regions.remove(name)).clear();
      }
    }
    Map<String, Set<String>> interests = store.interests();
    for (RegionStore.Region row : rows) {
      RemoteRegion region =
          regions.computeIfAbsent(row.name(), name -> new RemoteRegion(name, this::onChange, host));
      region.configure(settings.bytesMax / rows.size(), settings.isWan);
      updateSilence(row);
      region.setInterests(store, interests.getOrDefault(row.name(), Set.of()), needsAll);
    }
    publish();
  }

  /// @param touched the services whose rows may have changed, by region
  public void loadServices(RegionStore store, Map<String, Set<String>> touched) {
    regions.forEach((name, region) ->
        region.load(
            store,
            touched.getOrDefault(name, Set.of()).stream()
                .filter(each -> !each.startsWith(RegionStore.WANT))
                .toList()));
    publish();
  }

  /// Applies the passage of time. Call it every few seconds, and after [Host#onNewDemand].
  ///
  /// @param store stores interests in the services of a region. After an exception, the next call
  ///     offers them again
  /// @return whether a renewal period has ended
  public boolean renewInterests(long nowNanos, BiConsumer<String, List<String>> store) {
    boolean isDue = nowNanos - renewedNanos >= RENEWAL_PERIOD.toNanos();
    boolean hasChanged = isDue;
    for (RegionStore.Region row : rows) {
      hasChanged |= updateSilence(row);
    }
    if (isDue) {
      renewedNanos = nowNanos;
      regions.values().forEach(RemoteRegion::startPeriod);
    }
    if (hasChanged) {
      publish();
    }
    regions.forEach(
        (name, region) -> region.storeInterests(services -> store.accept(name, services)));
    return isDue;
  }

  /// Returns the regions of which rows are skipped.
  public List<String> incomplete() {
    return regions.keySet().stream().filter(name -> !region(name).isComplete()).toList();
  }

  public long bytes() {
    return regions.values().stream().mapToLong(RemoteRegion::bytes).sum();
  }

  private boolean updateSilence(RegionStore.Region row) {
    return region(row.name())
        .setSilence(Freshness.isSilent(row.status()), row.sinceMillis(), settings.lastKnownMax);
  }

  private void publish() {
    List<Catalog> catalogs =
        rows.stream()
            .sorted(Comparator.comparing(row -> Freshness.isSilent(row.status())))
            .map(row -> region(row.name()).catalog())
            .toList();
    if (!catalogs.equals(local.regions())) {
      catalogs.forEach(each -> each.services().forEach(service -> onChange(service.name(), false)));
    }
    local.setRegions(catalogs, failingOver);
    failingOver.clear();
  }

  private RemoteRegion region(String name) {
    return Objects.requireNonNull(regions.get(name));
  }

  /// @param hadPolicy whether the service failed over in that region before the change
  private void onChange(String service, boolean hadPolicy) {
    ServiceView own = local.service(service);
    boolean applies =
        own.instances().isEmpty()
            ? hadPolicy
                || regions.values().stream()
                    .anyMatch(each -> !Lookup.policyIn(each.catalog(), service).isNone())
            : !own.failover().isNone();
    if (applies) {
      failingOver.add(service);
    }
  }
}
