package dev.verdigris.agent;

import dev.verdigris.admin.AdminCommand;
import dev.verdigris.admin.AdminHandler.Replies;
import dev.verdigris.live.LiveQueries;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.node.transport.Addresses;
import dev.verdigris.statemachine.ProtocolStats;
import dev.verdigris.store.Health;
import dev.verdigris.store.Store;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The process and its database as a whole.
record LifecycleOperations(
    NodeContext node, Store store, LiveQueries live, Whereabouts where, StopRequest stop) {
  /// How long a checkpoint waits for those who read from the write-ahead log.
  private static final Duration READERS_LEAVE = Duration.ofSeconds(10);

  /// Where the node is.
  ///
  /// @param started when it began to serve
  record Whereabouts(
      Path database, List<InetSocketAddress> api, InetSocketAddress gossip, Instant started) {}

  void handle(AdminCommand.Life command, Replies replies) throws IOException, InterruptedException {
    switch (command) {
      case AdminCommand.Status _ -> replies.json(status());
      case AdminCommand.Health _ -> {
        Map<String, @Nullable Object> health = health(node.protocolStats());
        replies.json(health);
        if (store.health() instanceof Health.Unwell(_, var reason)) {
          throw new IllegalStateException("the database is unwell: " + reason);
        }
      }
      case AdminCommand.Version _ -> replies.json(Map.of("version", version()));
      case AdminCommand.Checkpoint _ -> {
        long before = store.stats().wal().bytes();
        if (!store.checkpoint(READERS_LEAVE)) {
          throw new IllegalStateException(
              "somebody reads from the write-ahead log for"
                  + " longer than "
                  + READERS_LEAVE.toSeconds()
                  + " s: all that could be"
                  + " was copied, and the log stays");
        }
        replies.log(
            "copied the write-ahead log into the database and emptied it: " + before + " bytes");
      }
      case AdminCommand.Vacuum(var writersWaitMax) ->
          VacuumOperation.run(store.vacuum(writersWaitMax), replies);
      case AdminCommand.Shutdown _ -> {
        replies.log("ending what is under way");
        stop.make();
      }
      case AdminCommand.ReloadDicts _ ->
          replies.log("nothing to reload: this node compresses without dictionaries");
      case AdminCommand.PlumtreeStats _ ->
          throw new IllegalStateException(
              "this node does not broadcast by plumtree: see `cluster stats`");
    }
  }

  static String version() {
    return Objects.requireNonNullElse(
        LifecycleOperations.class.getPackage().getImplementationVersion(), "(not packaged)");
  }

  private Map<String, @Nullable Object> status() throws IOException, InterruptedException {
    ProtocolStats stats = node.protocolStats();
    var json = new LinkedHashMap<String, @Nullable Object>();
    json.put("version", version());
    json.put("actor_id", store.actor().toUuidString());
    json.put("pid", ProcessHandle.current().pid());
    json.put("started", where.started().toString());
    json.put("cluster_id", store.clusterId());
    json.put("api", where.api().stream().map(LifecycleOperations::text).toList());
    json.put("gossip", text(where.gossip()));
    json.put("database", where.database().toAbsolutePath().toString());
    json.put("database_bytes", Files.size(where.database()));
    json.put("database_free_bytes", store.freePages().bytes());
    json.put("wal_bytes", store.stats().wal().bytes());
    json.put("live_queries", live.list().size());
    long conflicts = store.conflictCount();
    if (conflicts > 0) {
      json.put("conflicts", conflicts);
    }
    json.putAll(health(stats));
    return json;
  }

  private Map<String, @Nullable Object> health(ProtocolStats stats) throws InterruptedException {
    var json =
        new LinkedHashMap<String, @Nullable Object>(
            StatsOperations.health(store.health(), store.room()));
    var members = new LinkedHashMap<String, Object>();
    members.put("alive", stats.swim().alive());
    members.put("suspected", stats.swim().suspected());
    members.put("down", stats.swim().down());
    json.put("members", members);
    json.put("behind", SyncOperations.lag(node.lag(), stats.peers()));
    json.put("waiting", stats.intake().waiting());
    return json;
  }

  private static String text(InetSocketAddress address) {
    return Addresses.of(address).toString();
  }
}
