package dev.verdigris.discovery.regions;

import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.ServiceView;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Keeps the [Export] of each chosen service current. It does no I/O, and is not thread-safe.
///
/// Deregistrations are batched, and failures never are. A script that deregisters everything then
/// reaches the bridge as one deletion, which the breaker holds back with all addresses intact.
final class Exporter {
  /// A batch ends when no instance has been deregistered for this long.
  static final Duration QUIET_TIME = Duration.ofMillis(500);

  static final Duration BATCH_TIME_MAX = Duration.ofSeconds(5);

  private final Catalog catalog;
  private final RegionsConfig config;
  private final Map<String, Export> exports = new HashMap<>();
  private int instanceCount;
  private boolean isBatching;
  private long batchStartNanos;
  private long lastRemovalNanos;

  Exporter(Catalog catalog, RegionsConfig config, long nowNanos) {
    this.catalog = catalog;
    this.config = config;
    this.lastRemovalNanos = nowNanos - QUIET_TIME.toNanos();
  }

  /// Returns the services whose row has changed since the last call.
  Set<String> update(long nowNanos) {
    var services = new HashMap<String, ServiceView>();
    for (ServiceView each : catalog.services()) {
      String name = each.name().toLowerCase(Locale.ROOT);
      if (config.exports(name)) {
        services.put(name, each);
      }
    }
    exports.keySet().forEach(name -> services.computeIfAbsent(name, catalog::service));
    int count = services.values().stream().mapToInt(each -> each.instances().size()).sum();
    lastRemovalNanos = count < instanceCount ? nowNanos : lastRemovalNanos;
    batchStartNanos = isBatching ? batchStartNanos : nowNanos;
    instanceCount = count;
    boolean mayBatch = remainingNanos(nowNanos) > 0;
    isBatching = false;

    var changed = new HashSet<String>();
    services.forEach(
        (name, service) -> {
          Export before = exports.get(name);
          if (before != null && before.index() == service.index()) {
            return;
          } else if (before != null && mayBatch && before.hasOnlyLostRegistrations(service)) {
            isBatching = true;
            return;
          }
          Export after = Export.of(service, catalog.localNode().datacenter(), config.exportedMax());
          if (!after.json().equals(instances(name))) {
            changed.add(name);
          }
          exports.compute(name, (_, _) -> service.instances().isEmpty() ? null : after);
        });
    return changed;
  }

  /// Returns the time after which [#update] must be called to end a batch, or null if none is open.
  @Nullable Duration batchDelay(long nowNanos) {
    return isBatching ? Duration.ofNanos(remainingNanos(nowNanos)) : null;
  }

  private long remainingNanos(long nowNanos) {
    return Math.min(
        QUIET_TIME.toNanos() - (nowNanos - lastRemovalNanos),
        BATCH_TIME_MAX.toNanos() - (nowNanos - batchStartNanos));
  }

  /// Returns the column `instances` of a service, or the empty string if it has no row.
  String instances(String service) {
    Export export = exports.get(service);
    return export == null ? "" : export.json();
  }
}
