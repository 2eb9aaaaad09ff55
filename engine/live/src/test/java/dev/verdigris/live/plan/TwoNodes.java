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
import dev.verdigris.store.Replica;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.Store;
import dev.verdigris.store.StoreConfig;
import dev.verdigris.time.HybridClock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CountDownLatch;

/// The store of a node, and a peer that writes too.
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

  void writeHere(List<String> statements) {
    store.transact(
        Deadline.NONE,
        session -> {
          statements.forEach(session::execute);
          return 0;
        });
  }

  void writeThere(List<String> statements) {
    peer.transact(
        session -> {
          statements.forEach(session::execute);
          return 0;
        });
  }

  /// Merges here what the peer has written.
  void pull() throws InterruptedException {
    var told = new ArrayList<Changeset>();
    missing(peer.books(), store.books()).forEach(need -> peer.read(need, told::add));
    merge(told, store);
  }

  /// Merges in one store what another one has.
  static void exchange(Store from, Store to) throws InterruptedException {
    var told = new ArrayList<Changeset>();
    from.read(missing(from.books(), to.books()), told::add);
    merge(told, to);
  }

  private static void merge(List<Changeset> told, Store into) throws InterruptedException {
    var merged = new CountDownLatch(1);
    into.apply(told, _ -> merged.countDown());
    merged.await();
  }

  /// Merges at the peer what was written here.
  void push() {
    var told = new ArrayList<Changeset>();
    store.read(missing(store.books(), peer.books()), told::add);
    peer.apply(told);
  }

  private static List<Need> missing(
      SortedMap<ActorId, ActorVersions> theirs, SortedMap<ActorId, ActorVersions> ours) {
    var needs = new ArrayList<Need>();
    theirs.forEach(
        (actor, book) ->
            book.held()
                .minus(ours.getOrDefault(actor, ActorVersions.EMPTY).held())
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

  /// A fresh SELECT, each row as the JSON of its cells.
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
