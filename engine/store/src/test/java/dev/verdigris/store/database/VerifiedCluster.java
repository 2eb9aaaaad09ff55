package dev.verdigris.store.database;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.crr.check.Checker;
import dev.verdigris.crr.types.CheckProgress;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.model.VersionRange;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Setting;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.time.HybridClock;
import dev.verdigris.verify.PeerStatus;
import dev.verdigris.verify.ReplicaAccess;
import dev.verdigris.verify.TableRef;
import dev.verdigris.verify.Verification;
import dev.verdigris.verify.VerifyOptions;
import dev.verdigris.verify.VerifyRequest;
import dev.verdigris.verify.VerifyResponse;
import dev.verdigris.verify.VersionBarrier;
import dev.verdigris.wire.Decoded;
import dev.verdigris.wire.VerifyCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/// In-memory replicas that verify each other through the wire format, with the test in control of
/// which versions each one receives.
final class VerifiedCluster implements AutoCloseable {
  /// Small, so that a few rows span several ranges.
  private static final int RANGE_ROWS = 4;

  final List<Replica> replicas = new ArrayList<>();
  final Set<Integer> down = new HashSet<>();

  /// The nodes that respond as release 0.7.0 does.
  final Set<Integer> withoutTombstoneHashes = new HashSet<>();

  /// Runs before each request.
  Consumer<VerifyRequest> beforeRequest = _ -> {};

  VerifiedCluster(int size, String... schema) {
    for (int i = 0; i < size; i++) {
      add(schema);
    }
  }

  Replica add(String... schema) {
    Replica replica =
        Replica.open(
            ReplicaConfig.memory(new ActorId(7, replicas.size())), new HybridClock(() -> 0));
    replica.applySchema(List.of(schema));
    replicas.add(replica);
    return replica;
  }

  Replica get(int node) {
    return replicas.get(node);
  }

  void write(int node, String sql) {
    get(node).transact(session -> session.execute(sql));
  }

  void writeEverywhere(int node, String sql) {
    write(node, sql);
    syncAll();
  }

  void sync(int from, int to) {
    Peers.sendMissing(get(from), get(to));
  }

  void syncAll() {
    for (Replica from : replicas) {
      replicas.forEach(to -> Peers.sendMissing(from, to));
    }
  }

  /// Makes a node record the writer's latest version without its changes.
  void claimLatest(int node, int writer) {
    DbVersion latest =
        Objects.requireNonNull(get(writer).versionVector().get(get(writer).actor())).head();
    get(node)
        .apply(List.of(new Changeset.Cleared(get(writer).actor(), VersionRange.single(latest))));
  }

  /// Changes a database behind the back of the replication engine.
  void damage(int node, String sql) {
    Connection connection = get(node).connection();
    connection.set(Setting.TRIGGERS, false);
    connection.exec(sql);
    connection.set(Setting.TRIGGERS, true);
  }

  /// Returns the first column of each row.
  List<String> read(int node, String sql) {
    var values = new ArrayList<String>();
    try (Statement rows = get(node).connection().prepare(sql)) {
      while (rows.step()) {
        values.add(String.valueOf(rows.columnText(0)));
      }
    }
    return values;
  }

  /// Compares two nodes and describes each difference as "node key kind outcome".
  List<String> verify(int node, int peer, VerifyOptions.Repair repair) throws InterruptedException {
    var found = new ArrayList<String>();
    var verification =
        new Verification(
            new Access(node),
            List.of(get(peer).actor()),
            new VerifyOptions(repair, RANGE_ROWS, replicas.size(), Duration.ZERO),
            each ->
                found.add(
                    each.node().low()
                        + " "
                        + each.keyText()
                        + " "
                        + each.kind()
                        + " "
                        + each.outcome()));
    for (TableRef table : verification.listTables()) {
      verification.compare(table);
    }
    assertThat(verification.statuses().values())
        .extracting(PeerStatus::state)
        .containsExactly(PeerStatus.State.COMPARED);
    return found;
  }

  /// Runs a [VersionBarrier] on a node, and describes each peer that fails it as "peer state detail".
  List<String> awaitVersions(int node) throws InterruptedException {
    var access = new Access(node);
    TableRef table =
        new Verification(
                access, access.peers(), VerifyOptions.of(VerifyOptions.Repair.NONE), _ -> {})
            .listTables()
            .getFirst();
    return VersionBarrier.await(access, table).entrySet().stream()
        .map(each ->
            each.getKey().low() + " " + each.getValue().state() + " " + each.getValue().detail())
        .toList();
  }

  /// Asserts that all nodes have the same rows and clocks, and that each is consistent in itself.
  void assertConverged() {
    for (Replica replica : replicas) {
      assertThat(replica.digest().rows()).isEqualTo(get(0).digest().rows());
      assertThat(replica.digest().clocks()).isEqualTo(get(0).digest().clocks());
      assertThat(Checker.check(replica.connection(), CheckProgress.NONE).findings()).isEmpty();
    }
  }

  @Override
  public void close() {
    replicas.forEach(Replica::close);
  }

  private final class Access implements ReplicaAccess {
    private final int self;

    Access(int self) {
      this.self = self;
    }

    @Override
    public ActorId self() {
      return get(self).actor();
    }

    @Override
    public List<ActorId> peers() {
      return replicas.stream().map(Replica::actor).filter(actor -> !actor.equals(self())).toList();
    }

    @Override
    public VerifyResponse ask(ActorId node, VerifyRequest request) {
      beforeRequest.accept(request);
      if (down.contains((int) node.low())) {
        return new VerifyResponse.Failed(VerifyResponse.Cause.UNREACHABLE, "down");
      }
      if (request instanceof VerifyRequest.ListTables
          && withoutTombstoneHashes.contains((int) node.low())) {
        var list = (VerifyResponse.TableList) get((int) node.low()).verify(request, _ -> {});
        return new VerifyResponse.TableList(list.tables(), null);
      }
      try {
        VerifyRequest received = known(VerifyCodec.decodeRequest(VerifyCodec.encode(request)));
        return received instanceof VerifyRequest.Recheck
            ? new VerifyResponse.Accepted()
            : known(
                VerifyCodec.decodeResponse(
                    VerifyCodec.encode(get((int) node.low()).verify(received, _ -> {}))));
      } catch (MalformedMessageException malformed) {
        throw new AssertionError(malformed);
      }
    }

    private static <M> M known(Decoded<M> decoded) {
      return ((Decoded.Known<M>) decoded).message();
    }

    @Override
    public void pause(Duration duration) {}
  }
}
