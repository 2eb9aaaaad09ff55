package dev.verdigris.discovery.loader;

import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.environment.Environment;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.tables.CatalogKey;
import dev.verdigris.discovery.tables.CatalogRows;
import dev.verdigris.healthprotocol.NodeLiveness;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The requests for deregistration whose rows do not hide their instances yet. Confined to the loader's thread.
///
/// A request that arrives late, as after a partition, may be older than the instance's latest
/// registration. Only the owner knows that, so a running owner gets time to obey or delete the request.
final class LateDeregistrations {
  private static final Duration PROMPT_AGE_MAX = Duration.ofSeconds(5);
  private static final Duration OWNER_WAIT = Duration.ofSeconds(5);

  /// A request with a time in the future may be late, but more often a clock is merely wrong.
  private static final Duration UNKNOWN_AGE_WAIT = Duration.ofSeconds(2);

  private final Environment node;
  private final Catalog catalog;

  /// At most one entry for each instance of the catalog.
  private final Map<CatalogKey, Moment> dueAt = new LinkedHashMap<>();

  LateDeregistrations(Environment node, Catalog catalog) {
    this.node = node;
    this.catalog = catalog;
  }

  /// Decides whether the request for an instance still waits for its owner.
  boolean defer(String host, String id, CatalogRows rows) {
    Instance listed = catalog.instance(host, id);
    Long requestedAt = rows.deregistration(host, id);
    if (listed == null
        || listed.isFromSql()
        || listed.host().liveness() != NodeLiveness.ALIVE
        || requestedAt == null
        || Math.abs(node.hybridMillis() - requestedAt) <= PROMPT_AGE_MAX.toMillis()) {
      return false;
    }
    Moment now = node.now();
    Duration wait = requestedAt > node.hybridMillis() ? UNKNOWN_AGE_WAIT : OWNER_WAIT;
    return dueAt.computeIfAbsent(CatalogKey.ofService(host, id), _ -> now.plus(wait)).isAfter(now);
  }

  /// Returns the instances whose wait is over. The caller loads them, and then calls [#remove].
  List<CatalogKey> due() {
    return dueAt.entrySet().stream()
        .filter(each -> !each.getValue().isAfter(node.now()))
        .map(Map.Entry::getKey)
        .toList();
  }

  void remove(List<CatalogKey> keys) {
    keys.forEach(dueAt::remove);
  }
}
