package dev.verdigris.agent;

import dev.verdigris.admin.AdminHandler.Replies;
import dev.verdigris.admin.StatusReply;
import dev.verdigris.http.component.ApiSettings;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.node.runtime.ProtocolSample;
import dev.verdigris.node.status.NodeProblem;
import dev.verdigris.node.transport.Addresses;
import dev.verdigris.statemachine.ProtocolStats;
import dev.verdigris.store.Health;
import dev.verdigris.store.database.Store;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The admin commands that concern the process and its database as a whole.
///
/// @param started when the current actor began to accept requests
record LifecycleOperations(ComponentSet components, Instant started, StopRequest stopRequest) {
  /// How long a checkpoint waits for the readers of the write-ahead log.
  private static final Duration READER_TIMEOUT = Duration.ofSeconds(10);

  StatusReply status() throws IOException, InterruptedException {
    NodeContext node = components.node();
    Store store = node.store();
    Path database = node.settings().storage().database();
    Map<String, @Nullable Object> health = healthJson(components.health());
    return new StatusReply(
        new StatusReply.Instance(
            components.version(),
            node.actor().toUuidString(),
            components.nodeNames().get(node.actor()),
            ProcessHandle.current().pid(),
            started.toString(),
            store.clusterId(),
            components.addresses(ApiSettings.class).stream()
                .map(LifecycleOperations::format)
                .toList(),
            format(node.gossipAddress())),
        new StatusReply.Database(
            database.toAbsolutePath().toString(),
            Files.size(database),
            store.freePages().bytes(),
            store.stats().wal().bytes()),
        node.liveQueries().list().size(),
        store.conflictCount(),
        store.recentDiscardedWriteCount(),
        health);
  }

  /// Replies with the health report, and then fails if the node is unhealthy.
  void checkHealth(Replies replies) throws IOException, InterruptedException {
    Health health = components.health();
    replies.json(healthJson(health));
    if (health instanceof Health.Unhealthy(_, var reason)) {
      throw new IllegalStateException("the node is unhealthy: " + reason);
    }
  }

  /// Returns the node's current problems, without waiting for the event loop or the database.
  List<Map<String, Object>> problems() {
    return components.node().problems().list().stream()
        .map(LifecycleOperations::problemJson)
        .toList();
  }

  private static Map<String, Object> problemJson(NodeProblem problem) {
    var json = new LinkedHashMap<String, Object>();
    json.put("code", problem.code().code());
    json.put("critical", problem.code().isCritical());
    json.put("since", problem.since().toString());
    json.put("message", problem.message());
    return json;
  }

  void reportVersion(Replies replies) throws IOException {
    replies.json(Map.of("version", components.version()));
  }

  void checkpoint(Replies replies) throws IOException {
    Store store = components.node().store();
    long walBytes = store.stats().wal().bytes();
    if (!store.checkpoint(READER_TIMEOUT)) {
      throw new IllegalStateException(
          "cannot truncate the write-ahead log because a reader has used it for more than "
              + READER_TIMEOUT.toSeconds()
              + " s; as much as possible was copied into the database");
    }
    replies.log(
        "copied the write-ahead log into the database and emptied it: " + walBytes + " bytes");
  }

  void shutDown(Replies replies) throws IOException {
    replies.log("shutting down gracefully");
    stopRequest.submit();
  }

  private Map<String, @Nullable Object> healthJson(Health health) throws InterruptedException {
    NodeContext node = components.node();
    ProtocolSample sample = node.protocolSample();
    ProtocolStats stats = sample.stats();
    var json =
        new LinkedHashMap<String, @Nullable Object>(
            StatsOperations.health(health, node.store().diskSpace()));
    var members = new LinkedHashMap<String, Object>();
    members.put("alive", stats.swim().alive());
    members.put("suspected", stats.swim().suspected());
    members.put("down", stats.swim().down());
    json.put("members", members);
    json.put("behind", SyncOperations.lag(sample.lag(), stats.peers()));
    json.put("waiting", stats.intake().waiting());
    json.put("problems", problems());
    return json;
  }

  private static String format(InetSocketAddress address) {
    return Addresses.of(address).toString();
  }
}
