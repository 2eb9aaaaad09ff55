package dev.verdigris.store.database;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.schema.Ddl;
import dev.verdigris.store.Commit;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.time.HybridClock;
import dev.verdigris.time.WallClock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/// In-memory replicas on a shared clock. By default, it advances by one second on each reading.
final class ReplicaGroup implements AutoCloseable {
  private final List<Replica> replicas = new ArrayList<>();
  private final WallClock clock;

  ReplicaGroup() {
    var seconds = new AtomicLong(1_700_000_000);
    clock = () -> seconds.getAndIncrement() * 1_000_000_000L;
  }

  /// Creates a group whose clock stands still.
  ReplicaGroup(long unixNanos) {
    clock = () -> unixNanos;
  }

  List<Replica> all() {
    return List.copyOf(replicas);
  }

  /// Opens a replica whose tables are created with DDL.
  Replica open() {
    Replica replica = open(ReplicaConfig.memory(new ActorId(1, replicas.size() + 1)));
    replica.setDdlMode(Ddl.CLUSTER);
    return replica;
  }

  /// Opens a replica with schema files.
  Replica open(String... schema) {
    Replica replica = open(ReplicaConfig.memory(new ActorId(1, replicas.size() + 1)));
    replica.applySchema(List.of(schema));
    return replica;
  }

  /// Opens a copy of a replica, as a restart of its node would.
  Replica reopen(Replica replica) {
    return open(ReplicaConfig.image(replica.image()));
  }

  Replica open(ReplicaConfig config) {
    Replica replica = Replica.open(config, new HybridClock(clock));
    replicas.add(replica);
    return replica;
  }

  /// Runs one transaction and returns its changes as they are broadcast.
  static List<Changeset> run(Replica replica, String... statements) {
    Commit commit =
        replica
            .transact(session -> {
              List.of(statements).forEach(session::execute);
              return true;
            })
            .commit();
    var changesets = new ArrayList<Changeset>();
    if (commit != null) {
      replica.readVersion(commit.version(), changesets::add);
    }
    return changesets;
  }

  static void sync(Replica one, Replica other) {
    Peers.sendMissing(one, other);
    Peers.sendMissing(other, one);
  }

  /// Delivers everything, including the writes that replicas make in response.
  void syncAll() {
    Peers.sendAllBetween(replicas);
  }

  @Override
  public void close() {
    Replicas.checkAndClose(replicas);
  }
}
