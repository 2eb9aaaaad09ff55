package dev.verdigris.live.plan;

import dev.verdigris.json.JsonBytes;
import dev.verdigris.json.RowValues;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Need;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.StoreConfig;
import dev.verdigris.store.database.Replica;
import dev.verdigris.store.database.Store;
import dev.verdigris.time.HybridClock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CountDownLatch;

/// A node's store, and a peer that also writes.
final class TwoNodes implements AutoCloseable {
  private final Store store;
  private final Replica peer;

  TwoNodes(Path file, List<String> schema) {
    var clock = new HybridClock(() -> 1_000_000_000L);
    store = Store.open(StoreConfig.of(ReplicaConfig.file(file, new ActorId(0, 1))), clock, _ -> {});
    store.applySchema(Deadline.NONE, schema);
    peer = Replica.open(ReplicaConfig.memory(new ActorId(0, 2)), clock);
    peer.applySchema(schema);
  }

  Store store() {
    return store;
  }

  void writeLocally(List<String> statements) {
    store.transact(
        Deadline.NONE,
        session -> {
          statements.forEach(session::execute);
          return 0;
        });
  }

  void writeOnPeer(List<String> statements) {
    peer.transact(
        session -> {
          statements.forEach(session::execute);
          return 0;
        });
  }

  /// Applies the peer's writes to this node.
  void pull() throws InterruptedException {
    var changesets = new ArrayList<Changeset>();
    missing(peer.versionVector(), store.versionVector())
        .forEach(need -> peer.read(need, changesets::add));
    merge(changesets, store);
  }

  /// Applies the changes of one store to another.
  static void exchange(Store from, Store to) throws InterruptedException {
    var changesets = new ArrayList<Changeset>();
    from.read(missing(from.versionVector(), to.versionVector()), changesets::add);
    merge(changesets, to);
  }

  private static void merge(List<Changeset> changesets, Store into) throws InterruptedException {
    var merged = new CountDownLatch(1);
    into.apply(changesets, _ -> merged.countDown());
    merged.await();
  }

  /// Applies this node's writes to the peer.
  void push() {
    var changesets = new ArrayList<Changeset>();
    store.read(missing(store.versionVector(), peer.versionVector()), changesets::add);
    peer.apply(changesets);
  }

  private static List<Need> missing(
      SortedMap<ActorId, ActorVersions> source, SortedMap<ActorId, ActorVersions> target) {
    var needs = new ArrayList<Need>();
    source.forEach(
        (actor, versions) ->
            versions
                .completeVersions()
                .minus(target.getOrDefault(actor, ActorVersions.EMPTY).completeVersions())
                .ranges()
                .forEach(
                    range ->
                        needs.add(
                            new Need.Whole(actor, VersionRange.of(range.first(), range.last())))));
    return needs;
  }

  /// See [#select(Store, String)].
  List<String> select(String sql) {
    return select(store, sql);
  }

  /// Runs a query and returns the cells of each row as JSON.
  static List<String> select(Store store, String sql) {
    return store.query(
        Deadline.NONE,
        session -> {
          var rows = new ArrayList<String>();
          var json = new JsonBytes();
          try (Statement row = session.prepare(sql)) {
            while (row.step()) {
              json.clear();
              RowValues.append(json.raw('['), row, 0);
              rows.add(new String(json.raw(']').toByteArray(), StandardCharsets.UTF_8));
            }
          }
          return rows;
        });
  }

  @Override
  public void close() {
    store.close();
    peer.close();
  }
}
