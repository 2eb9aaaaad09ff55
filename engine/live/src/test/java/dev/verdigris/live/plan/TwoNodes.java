package dev.verdigris.live.plan;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.StoreConfig;
import dev.verdigris.store.database.Replica;
import dev.verdigris.store.database.Store;
import dev.verdigris.store.testing.TestStores;
import dev.verdigris.time.HybridClock;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// A node's store, and a peer that also writes.
final class TwoNodes implements AutoCloseable {
  private final Store store;
  private final Replica peer;

  TwoNodes(Path file, List<String> schema) {
    HybridClock clock = TestStores.fixedClock();
    store =
        TestStores.open(StoreConfig.of(ReplicaConfig.file(file, new ActorId(0, 1))), clock, schema);
    peer = Replica.open(ReplicaConfig.memory(new ActorId(0, 2)), clock);
    peer.applySchema(schema);
  }

  Store store() {
    return store;
  }

  void writeLocally(List<String> statements) {
    TestStores.write(store, statements.toArray(String[]::new));
  }

  void writeOnPeer(List<String> statements) {
    peer.transact(session -> {
      statements.forEach(session::execute);
      return 0;
    });
  }

  /// Applies the peer's writes to this node.
  void pull() {
    var changesets = new ArrayList<Changeset>();
    TestStores.missing(peer.versionVector(), store.versionVector())
        .forEach(need -> peer.read(need, changesets::add));
    TestStores.apply(store, changesets);
  }

  /// Applies this node's writes to the peer.
  void push() {
    var changesets = new ArrayList<Changeset>();
    store.read(TestStores.missing(store.versionVector(), peer.versionVector()), changesets::add);
    peer.apply(changesets);
  }

  /// Runs a query on this node, and returns the cells of each row as a JSON array.
  List<String> select(String sql) {
    return TestStores.select(store, sql);
  }

  @Override
  public void close() {
    store.close();
    peer.close();
  }
}
