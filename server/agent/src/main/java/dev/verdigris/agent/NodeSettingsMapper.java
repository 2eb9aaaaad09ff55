package dev.verdigris.agent;

import dev.verdigris.broadcast.BroadcastConfig;
import dev.verdigris.component.ComponentType;
import dev.verdigris.component.config.Section;
import dev.verdigris.config.Config;
import dev.verdigris.node.settings.GossipSettings;
import dev.verdigris.node.settings.NodeSettings;
import dev.verdigris.node.settings.SchemaSettings;
import dev.verdigris.node.settings.StorageSettings;
import dev.verdigris.schema.SchemaText;
import dev.verdigris.store.ReaperConfig;
import dev.verdigris.store.ReplicaConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// Maps the server's configuration to the settings of the node library.
final class NodeSettingsMapper {
  private static final int PAGE_KIB = 4;

  private NodeSettingsMapper() {}

  static NodeSettings of(Config config) {
    Config.Db db = config.db();
    return new NodeSettings(
        storage(db, config.perf()),
        new SchemaSettings(db.schemaPaths(), db.schemaStrict(), db.ddl(), componentTables(config)),
        gossip(config.gossip(), config.perf()),
        tombstoneGc(config.reaper()));
  }

  private static List<SchemaText> componentTables(Config config) {
    var tables = new ArrayList<SchemaText>();
    for (Section<?> section : config.schema().sections()) {
      if (section instanceof ComponentType<?> type) {
        tables.addAll(tablesOf(type, config));
      }
    }
    return tables;
  }

  private static <C> List<SchemaText> tablesOf(ComponentType<C> type, Config config) {
    return type.tables(config.get(type.type()));
  }

  private static StorageSettings storage(Config.Db db, Config.Perf perf) {
    return new StorageSettings(
        db.path(),
        db.subscriptions(),
        cacheKib(db.cacheSizeKib()),
        switch (db.synchronous()) {
          case NORMAL -> ReplicaConfig.Durability.NORMAL;
          case FULL -> ReplicaConfig.Durability.FULL;
        },
        perf.walThresholdMib());
  }

  /// As in `PRAGMA cache_size`, a negative value counts KiB and a positive value counts pages. The
  /// defaults of Verdigris and Corrosion were not chosen for this host, so the memory plan limits
  /// them.
  private static int cacheKib(long configured) {
    long kib = configured < 0 ? -configured : configured * PAGE_KIB;
    if (configured == Config.Db.CACHE_SIZE_KIB
        || configured == Config.Db.CACHE_SIZE_KIB_OF_CORROSION) {
      kib = StorageSettings.limitToHeap(kib);
    }
    return Math.clamp(kib, StorageSettings.CACHE_KIB_MIN, Integer.MAX_VALUE);
  }

  private static GossipSettings gossip(Config.Gossip gossip, Config.Perf perf) {
    return new GossipSettings(
        new GossipSettings.Endpoints(gossip.bindAddr(), gossip.externalAddr(), gossip.clientAddr()),
        gossip.bootstrap(),
        gossip.tls(),
        gossip.memberId(),
        switch (gossip.broadcast()) {
          case PLUMTREE -> BroadcastConfig.Mode.PLUMTREE;
          case GOSSIP -> BroadcastConfig.Mode.GOSSIP;
        },
        new GossipSettings.Link(
            gossip.maxMtu(), gossip.idleTimeout(), gossip.compression(), gossip.listenTcp()),
        gossip.catchUpTimeout(),
        perf.batchDelay());
  }

  private static ReaperConfig tombstoneGc(Config.Reaper reaper) {
    var tables = new TreeMap<String, ReaperConfig.Retention>();
    reaper
        .tables()
        .forEach((name, table) ->
            tables.put(name, new ReaperConfig.Retention(table.retention(), table.matchFilter())));
    return new ReaperConfig(reaper.checkInterval(), reaper.rowLimit(), tables, reaper.retention());
  }
}
