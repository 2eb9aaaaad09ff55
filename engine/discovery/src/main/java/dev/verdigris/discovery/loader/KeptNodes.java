package dev.verdigris.discovery.loader;

import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.environment.Environment;
import dev.verdigris.discovery.healthtracker.HealthTracker;
import dev.verdigris.discovery.model.NodeView;
import dev.verdigris.discovery.tables.CatalogKey;
import dev.verdigris.discovery.tables.CatalogRows;
import dev.verdigris.healthprotocol.NodeLiveness;
import dev.verdigris.model.ActorId;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The running nodes that stay in the catalog although their rows have been deleted. Confined to the
/// loader's thread.
///
/// No node can tell a dead host from a partitioned one, so after a long partition each side receives
/// the deletion of its own rows. Their owners write them again, and until then lookups use the last
/// state, to which announcements still apply.
final class KeptNodes {
  /// An owner is released when it has not been present for this long: it is down, or has deleted its rows
  /// because it no longer runs discovery. One that rejoins, as after a partition, is absent only briefly.
  private static final Duration ABSENCE_MAX = Duration.ofSeconds(3);

  /// An owner that has not written its rows within this time is not going to.
  private static final Duration KEEP_MAX = Duration.ofMinutes(10);

  private record Kept(Moment since, Moment presentAt) {}

  private final Environment node;
  private final Catalog catalog;
  private final HealthTracker health;
  private final Map<String, Kept> kept = new TreeMap<>();

  KeptNodes(Environment node, Catalog catalog, HealthTracker health) {
    this.node = node;
    this.catalog = catalog;
    this.health = health;
  }

  boolean contains(String name) {
    return kept.containsKey(name);
  }

  List<CatalogKey> keys() {
    return kept.keySet().stream().map(CatalogKey::ofNode).toList();
  }

  /// Decides whether to keep a node as the catalog has it, instead of reading its rows.
  ///
  /// @param owner the node's owner in the catalog
  boolean update(String name, @Nullable ActorId owner, CatalogRows rows) {
    Kept before = kept.remove(name);
    if (owner == null
        || rows.node(name) != null
        || (before == null && !isAlive(name))
        || rows.hasNodeOf(owner)) { // it has another name now
      return false;
    }
    Moment now = node.now();
    Kept after =
        before == null
            ? new Kept(now, now)
            : new Kept(before.since(), health.isPresent(owner) ? now : before.presentAt());
    if (now.isAfter(after.since().plus(KEEP_MAX))
        || now.isAfter(after.presentAt().plus(ABSENCE_MAX))) {
      return false;
    }
    kept.put(name, after);
    return true;
  }

  private boolean isAlive(String name) {
    NodeView view = catalog.node(name);
    return view != null && view.liveness() == NodeLiveness.ALIVE;
  }
}
