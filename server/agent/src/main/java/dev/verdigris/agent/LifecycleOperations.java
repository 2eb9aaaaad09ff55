package dev.verdigris.agent;

import dev.verdigris.admin.AdminHandler.Replies;
import dev.verdigris.admin.HealthReply;
import dev.verdigris.admin.LagReply;
import dev.verdigris.admin.ProblemReply;
import dev.verdigris.admin.ReleaseReply;
import dev.verdigris.admin.StatusReply;
import dev.verdigris.http.component.ApiSettings;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.node.runtime.ProtocolSample;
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
import java.util.List;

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
    HealthReply health = describe(components.health());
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
    replies.send(describe(health));
    if (health instanceof Health.Unhealthy(_, var reason)) {
      throw new IllegalStateException("the node is unhealthy: " + reason);
    }
  }

  /// Returns the node's current problems, without waiting for the event loop or the database.
  List<ProblemReply> problems() {
    return components.node().problems().list().stream().map(ProblemReply::of).toList();
  }

  void reportVersion(Replies replies) throws IOException {
    replies.send(new ReleaseReply(components.version()));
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

  private HealthReply describe(Health health) throws InterruptedException {
    NodeContext node = components.node();
    ProtocolSample sample = node.protocolSample();
    ProtocolStats stats = sample.stats();

    return new HealthReply(
        StatsOperations.condition(health, node.store().diskSpace()),
        new HealthReply.Members(
            stats.swim().alive(), stats.swim().suspected(), stats.swim().down()),
        LagReply.Total.of(sample.lag(), stats.peers()),
        stats.intake().waiting(),
        problems());
  }

  private static String format(InetSocketAddress address) {
    return Addresses.of(address).toString();
  }
}
