package dev.verdigris.store.database;

import static dev.verdigris.store.database.Rows.text;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.schema.Ddl;
import dev.verdigris.store.Commit;
import dev.verdigris.store.RemoteResult;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.SchemaResult;
import dev.verdigris.time.HybridClock;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Replicas with replicated DDL, to which a test delivers transactions in an order of its choice.
final class ReorderedCluster implements AutoCloseable {
  /// A transaction as it is broadcast, before later ones overwrite its changes.
  record Transaction(String sql, List<Changeset> changesets) {
    @Override
    public String toString() {
      return sql;
    }
  }

  private final List<Replica> replicas = new ArrayList<>();
  private long nanos = 1_798_761_600_000_000_000L;
  private int actors;

  Replica add() {
    Replica replica = open();
    replicas.add(replica);
    return replica;
  }

  /// Adds a replica that starts from a snapshot of another.
  Replica addCopyOf(Replica source) {
    var actor = new ActorId(1, ++actors);
    long head = requireNonNull(source.versionVector().get(source.actor())).head().value();
    byte[] image = Replica.assignNewActor(source.image(), actor, head);
    Replica copy = Replica.open(ReplicaConfig.image(image), new HybridClock(() -> nanos));
    copy.setDdlMode(Ddl.CLUSTER);
    replicas.add(copy);
    return copy;
  }

  private Replica open() {
    Replica replica =
        Replica.open(ReplicaConfig.memory(new ActorId(1, ++actors)), new HybridClock(() -> nanos));
    replica.setDdlMode(Ddl.CLUSTER);
    return replica;
  }

  Transaction run(Replica replica, String... statements) {
    nanos += 1_000_000;
    Commit commit =
        replica
            .<Boolean, RuntimeException>transact(session -> {
              List.of(statements).forEach(session::execute);
              return true;
            })
            .commit();
    var changesets = new ArrayList<Changeset>();
    replica.readVersion(requireNonNull(commit).version(), changesets::add);
    return new Transaction(String.join("; ", statements), changesets);
  }

  /// @return the warnings about concurrent DDL
  static List<String> deliver(Transaction transaction, Replica to) {
    RemoteResult result = to.apply(transaction.changesets());
    assertThat(result.parked()).isEmpty();
    SchemaResult schema = result.schema();
    if (schema == null) {
      return List.of();
    }
    assertThat(schema.outcome().failures()).isEmpty();
    return schema.outcome().overruled();
  }

  /// Delivers everything, including the writes that replicas make in response.
  void sync() {
    Peers.sendAllBetween(replicas);
  }

  /// Runs `test` with a new replica, which is not part of the cluster.
  void withObserver(Consumer<Replica> test) {
    Replica observer = open();
    test.accept(observer);
    Replicas.checkAndClose(List.of(observer));
  }

  /// Asserts a query's result after each order of `concurrent`, and then on the synced cluster.
  void assertInEveryOrder(
      Transaction first, List<Transaction> concurrent, String query, String expected) {
    for (List<Transaction> order : permutations(concurrent)) {
      withObserver(observer -> {
        deliver(first, observer);
        order.forEach(transaction -> deliver(transaction, observer));
        assertThat(text(observer, query)).as("%s", order).isEqualTo(expected);
      });
    }
    assertAfterSync(query, expected);
  }

  void assertAfterSync(String query, String expected) {
    sync();
    for (Replica replica : replicas) {
      assertThat(text(replica, query)).as("%s", replica.actor()).isEqualTo(expected);
    }
  }

  static <T> List<List<T>> permutations(List<T> items) {
    if (items.isEmpty()) {
      return List.of(List.of());
    }
    var all = new ArrayList<List<T>>();
    for (int i = 0; i < items.size(); i++) {
      var others = new ArrayList<>(items);
      T first = others.remove(i);
      for (List<T> rest : permutations(others)) {
        var order = new ArrayList<>(rest);
        order.addFirst(first);
        all.add(order);
      }
    }
    return all;
  }

  @Override
  public void close() {
    Replicas.checkAndClose(replicas);
  }
}
