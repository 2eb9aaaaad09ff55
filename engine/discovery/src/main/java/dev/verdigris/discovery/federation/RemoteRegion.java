package dev.verdigris.discovery.federation;

import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.Coverage;
import dev.verdigris.discovery.catalog.Lookup;
import dev.verdigris.discovery.definition.DefinitionLimits;
import dev.verdigris.discovery.model.FailoverPolicy;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The catalog of another region, loaded from rows that are not trusted. Only the methods of
/// [Coverage] are thread-safe.
final class RemoteRegion implements Coverage {
  /// The estimated size of an instance with its own node, without its strings.
  private static final int INSTANCE_BYTES = 1500;

  private static final int BYTES_PER_CHAR = 4;

  /// About how long gateways take to notice that a region has fallen silent.
  private static final long DETECTION_MILLIS = 15_000;

  private static final CompletableFuture<Void> NO_WAIT = CompletableFuture.completedFuture(null);

  /// What has been loaded of one service or, under [#EVERYTHING], of the nodes. Immutable.
  ///
  /// @param summary the instances by key
  /// @param details the instances by their row
  /// @param isFull whether the details are all that the region has
  private record Loaded(
      Summary.Options options,
      Map<String, ExportedInstance> summary,
      Map<Detail, ExportedInstance> details,
      boolean isFull,
      long bytes) {
    static final Loaded NONE =
        new Loaded(new Summary.Options(false, false, null), Map.of(), Map.of(), false, 0);

    /// Until the details are complete, the summary supplements them.
    Map<String, RegionCatalog.Entry> entries() {
      var all = new TreeMap<String, RegionCatalog.Entry>();
      if (!isFull) {
        summary.forEach((key, each) -> all.put(key, new RegionCatalog.Entry(each, false)));
      }
      details.values().forEach(each -> all.put(each.key(), new RegionCatalog.Entry(each, true)));
      return all;
    }
  }

  /// A service that this host has looked up lately.
  private static final class Demand {
    final CompletableFuture<Void> arrival;
    volatile boolean isUsed = true;
    boolean isStored;

    Demand(CompletableFuture<Void> arrival) {
      this.arrival = arrival;
    }
  }

  private final String name;
  private final Importer.Host host;
  private final RegionCatalog contents;

  /// Receives a service whose lookups may have another result, and whether it had a policy before.
  private final BiConsumer<String, Boolean> onChange;

  private final Map<String, Loaded> loaded = new ConcurrentHashMap<>();

  /// Has at most one entry for each of [#loaded], and for those removed within two periods.
  private final Map<String, Demand> demands = new ConcurrentHashMap<>();

  private final AtomicBoolean hasNewDemand = new AtomicBoolean();
  private volatile boolean hasEverything;
  private volatile boolean knowsAllNames = true;

  /// When the region's silence was noticed; null while its changes arrive.
  private volatile @Nullable Long silentSinceMillis;

  private Set<String> interests = Set.of();
  private long bytesMax;
  private boolean isWan;
  private long bytes;
  private boolean isComplete;

  RemoteRegion(String name, BiConsumer<String, Boolean> onChange, Importer.Host host) {
    this.name = name;
    this.onChange = onChange;
    this.host = host;
    this.contents = new RegionCatalog(name, host);
    contents.catalog.setCoverage(this);
  }

  @Override
  public @Nullable CompletableFuture<Void> require(String anyCase, boolean isForRouting) {
    String service = anyCase.toLowerCase(Locale.ROOT);
    if (!service.equals(EVERYTHING)) {
      Loaded found = loaded.get(service);
      if (found == null) {
        return knowsAllNames ? null : NO_WAIT;
      } else if (isForRouting && found.options.isComplete()) {
        return null;
      } else if (!found.options.hasDetails()) {
        return NO_WAIT;
      }
    }
    Demand demand = demands.get(service);
    if (demand == null) {
      var created = new Demand(new CompletableFuture<>());
      demand = Objects.requireNonNullElse(demands.putIfAbsent(service, created), created);
      if (demand.equals(created)) {
        hasNewDemand.set(true);
        var _ = host.onNewDemand().thenRun(() -> created.arrival.complete(null));
      }
    }
    demand.isUsed = true;
    return isFull(service) ? null : demand.arrival;
  }

  private boolean isFull(String service) {
    return service.equals(EVERYTHING)
        ? hasEverything
        : loaded.getOrDefault(service, Loaded.NONE).isFull;
  }

  @Override
  public long ageMillis() {
    Long since = silentSinceMillis;
    return since == null ? 0 : Math.max(0, host.unixMillis() - since) + DETECTION_MILLIS;
  }

  @Override
  public @Nullable FailoverPolicy failover(String service) {
    return loaded.getOrDefault(service.toLowerCase(Locale.ROOT), Loaded.NONE).options.failover();
  }

  Catalog catalog() {
    return contents.catalog;
  }

  long bytes() {
    return bytes;
  }

  /// Returns whether all rows were valid and within the limit.
  boolean isComplete() {
    return isComplete;
  }

  void configure(long newBytesMax, boolean usesWan) {
    bytesMax = newBytesMax;
    if (isWan != usesWan) {
      isWan = usesWan;
      loaded.replaceAll(
          (_, old) -> new Loaded(old.options, old.summary, Map.of(), false, old.bytes));
    }
  }

  /// @return whether the status of the instances has changed
  boolean setSilence(boolean isSilent, long sinceMillis, Duration lastKnownMax) {
    silentSinceMillis = isSilent ? sinceMillis : null;
    RegionCatalog.Contact contact = RegionCatalog.Contact.CURRENT;
    if (isSilent) {
      boolean isRecent = host.unixMillis() - sinceMillis < lastKnownMax.toMillis();
      contact = isRecent ? RegionCatalog.Contact.LAST_KNOWN : RegionCatalog.Contact.LOST;
    }
    boolean hasChanged = contents.setContact(contact);
    if (hasChanged) {
      loaded.keySet().forEach(each -> onChange.accept(each, false));
    }
    return hasChanged;
  }

  /// Forgets the demands that no lookup has repeated. The watchers and caches of the others read
  /// again, and so repeat those that they still have.
  void startPeriod() {
    demands.values().removeIf(each -> !each.isUsed);
    for (Demand each : demands.values()) {
      each.isUsed = false;
      each.isStored = false;
    }
    hasNewDemand.set(true);
    touch(demands.keySet());
  }

  private void touch(Collection<String> services) {
    if (services.contains(EVERYTHING)) {
      contents.catalog.touchAll();
    } else if (!services.isEmpty()) {
      contents.catalog.touch(services);
    }
    services.forEach(each -> onChange.accept(each, false));
  }

  void storeInterests(Consumer<List<String>> store) {
    if (hasNewDemand.getAndSet(false)) {
      var unstored = new TreeMap<>(demands);
      unstored.values().removeIf(each -> each.isStored);
      try {
        if (!unstored.isEmpty()) {
          store.accept(List.copyOf(unstored.keySet()));
        }
      } catch (RuntimeException failure) {
        hasNewDemand.set(true);
        throw failure;
      }
      unstored.values().forEach(each -> each.isStored = true);
    }
  }

  /// Loads the details of these services, and drops the others'.
  void setInterests(RegionStore store, Set<String> next, boolean readsAll) {
    Set<String> before = interests;
    interests = next;
    List<String> switched =
        Stream.concat(before.stream(), next.stream())
            .filter(each -> before.contains(each) != next.contains(each))
            .toList();
    if (readsAll || switched.contains(EVERYTHING)) {
      loadAll(store);
    } else {
      load(store, switched);
    }
  }

  /// Reads the rows of some services again. While rows are skipped, it reads all of them, so that
  /// the result does not depend on the order of arrival.
  void load(RegionStore store, Collection<String> services) {
    if (!services.isEmpty() && (!isComplete || !read(store, services))) {
      loadAll(store);
    }
  }

  private void loadAll(RegionStore store) {
    long servicesMax = bytesMax / INSTANCE_BYTES;
    List<String> stored = store.remoteServices(name, servicesMax + 1);
    var services = new LinkedHashSet<>(stored);
    services.addAll(new TreeSet<>(loaded.keySet()));
    services.add(EVERYTHING);
    knowsAllNames = stored.size() <= servicesMax;
    isComplete = read(store, services) && knowsAllNames;
  }

  /// Removes all instances, which ends the blocking queries on this region.
  void clear() {
    var empty = new TreeMap<String, @Nullable Loaded>();
    loaded.keySet().forEach(each -> empty.put(each, null));
    replace(empty);
  }

  /// The summaries come first, so that details never displace them.
  private boolean read(RegionStore store, Collection<String> services) {
    List<String> valid = services.stream().filter(RemoteRegion::isServiceName).toList();
    boolean hasAll = valid.size() == services.size();
    valid.forEach(each -> bytes -= loaded.getOrDefault(each, Loaded.NONE).bytes);
    var next = new LinkedHashMap<String, @Nullable Loaded>();
    for (String each : valid) {
      Summary row = store.remoteSummary(name, each);
      Loaded summary = null;
      if (each.equals(EVERYTHING)) {
        summary = new Loaded(new Summary.Options(true, false, null), Map.of(), Map.of(), false, 0);
      } else if (!row.equals(Summary.ABSENT)) {
        summary = readSummary(each, row);
        hasAll &= !summary.equals(Loaded.NONE);
        bytes += summary.bytes;
      }
      next.put(each, summary);
    }
    for (String each : valid) {
      Loaded summary = next.get(each);
      if (summary != null
          && summary.options.hasDetails()
          && (interests.contains(each) || interests.contains(EVERYTHING))) {
        Loaded full = readDetails(store, each, summary);
        bytes += full.bytes - summary.bytes;
        next.put(each, full);
      }
    }
    replace(next);
    return hasAll;
  }

  /// Returns [Loaded#NONE] if the row is invalid or does not fit.
  private Loaded readSummary(String service, Summary row) {
    List<ExportedInstance> instances = ExportedInstance.decode(service, row.instances());
    long size = instances == null ? 0 : sizeOf(instances.size(), row.instances().length());
    if (instances == null || bytes + size > bytesMax) {
      return Loaded.NONE;
    }
    var byKey = new TreeMap<String, ExportedInstance>();
    instances.forEach(each -> byKey.put(each.key(), each.in(name, isWan)));
    return new Loaded(row.readOptions(), byKey, Map.of(), false, size);
  }

  /// Returns `summary` if the details do not fit.
  private Loaded readDetails(RegionStore store, String service, Loaded summary) {
    var rows =
        new TreeMap<>(store.remoteDetails(name, service, (bytesMax - bytes) / BYTES_PER_CHAR));
    Detail count = rows.remove(Detail.COUNT);
    long size = sizeOf(rows.size(), rows.values().stream().mapToLong(Detail::chars).sum());
    if (bytes + size > bytesMax) {
      return summary;
    }
    Map<Detail, ExportedInstance> known = loaded.getOrDefault(service, Loaded.NONE).details;
    var details = new HashMap<Detail, ExportedInstance>();
    rows.forEach((item, row) -> {
      ExportedInstance instance = known.get(row);
      if (instance == null) {
        ExportedInstance decoded = row.decode();
        instance = decoded == null ? null : decoded.in(name, isWan);
      }
      if (instance != null
          && instance.key().equals(item)
          && instance.service().name().equalsIgnoreCase(service)) {
        details.put(row, instance);
      }
    });
    boolean isFull = count != null && count.value().equals(Integer.toString(details.size()));
    return new Loaded(summary.options, summary.summary, details, isFull, summary.bytes + size);
  }

  private static long sizeOf(int instances, long chars) {
    return instances == 0 ? 0 : (long) instances * INSTANCE_BYTES + chars * BYTES_PER_CHAR;
  }

  private static boolean isServiceName(String text) {
    return text.length() <= DefinitionLimits.NAME_CHARS_MAX
        && text.equals(text.toLowerCase(Locale.ROOT));
  }

  /// A lookup must never take a part of a service for all of it. So coverage shrinks before the
  /// catalog does, and grows after it.
  private void replace(Map<String, @Nullable Loaded> next) {
    var entries = new LinkedHashMap<String, Map<String, RegionCatalog.Entry>>();
    var hadPolicy = new HashSet<String>();
    var switched = new TreeSet<String>(); // those whose coverage changes
    boolean hadEverything = hasEverything;
    next.forEach((service, now) -> {
      Loaded old = loaded.getOrDefault(service, Loaded.NONE);
      Loaded after = now == null ? Loaded.NONE : now;
      if (!Lookup.policyIn(contents.catalog, service).isNone()) {
        hadPolicy.add(service);
      }
      if (old.isFull != after.isFull || !old.options.equals(after.options)) {
        switched.add(service);
        var reduced =
            new Summary.Options(after.options.hasDetails(), false, old.options.failover());
        loaded.put(service, new Loaded(reduced, Map.of(), Map.of(), false, 0));
        hasEverything = false;
      }
      entries.put(service, after.entries());
    });
    Set<String> changed = contents.replace(entries);
    next.forEach((service, now) -> loaded.compute(service, (_, _) -> now));
    hasEverything =
        interests.contains(EVERYTHING)
            && knowsAllNames
            && loaded.values().stream().allMatch(Loaded::isFull);
    if (hasEverything != hadEverything) {
      switched.add(EVERYTHING);
    }
    touch(switched);
    changed.addAll(switched);
    changed.forEach(each -> onChange.accept(each, hadPolicy.contains(each)));
    for (String each : switched) {
      Demand demand = demands.get(each);
      if (demand != null && isFull(each)) {
        demand.arrival.complete(null);
      }
    }
  }
}
