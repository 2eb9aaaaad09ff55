package dev.verdigris.store.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.crr.check.Checker;
import dev.verdigris.crr.reap.PushFilter;
import dev.verdigris.crr.reap.Reaper;
import dev.verdigris.crr.types.CheckProgress;
import dev.verdigris.deletion.KeyComparison;
import dev.verdigris.deletion.LocalRows;
import dev.verdigris.fork.Branch;
import dev.verdigris.fork.Reissuer;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SeqRange;
import dev.verdigris.model.SqlValue;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.GcHorizon;
import dev.verdigris.protocol.TombstoneGcState;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.ReaperConfig;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.replica.WriteSession;
import dev.verdigris.time.HybridClock;
import dev.verdigris.verify.InitialLengths;
import dev.verdigris.verify.VerifyRequest;
import dev.verdigris.verify.VerifyResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests how a stale replica learns of deletions whose tombstones its peer has collected.
class KeyComparisonTest {
  private static final String TABLE = "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a, b)";
  private static final String IDS = "SELECT id FROM t";
  private static final String LISTED =
      "SELECT concat_ws(' ', cause, key, column_name, value) FROM verdigris_discarded_writes";

  private final HybridClock clock = new HybridClock(() -> 1_800_000_000_000_000_000L);
  private final List<Replica> opened = new ArrayList<>();
  private final Replica peer = open(ReplicaConfig.memory(new ActorId(0, 1)), TABLE);
  private final Replica stale = open(ReplicaConfig.memory(new ActorId(0, 2)), TABLE);

  @BeforeEach
  void shareTwoRows() {
    write(peer, "INSERT INTO t VALUES (1, 'a', 'b'), (2, 'a', 'b')");
    Peers.sendMissing(peer, stale);
  }

  @AfterEach
  void close() {
    opened.forEach(Replica::close);
  }

  @Test
  void deletedRowIsRemovedWithItsLocalChildrenAndItsValuesAreListed() {
    write(stale, "CREATE TABLE child(parent REFERENCES t ON DELETE CASCADE)");
    write(stale, "INSERT INTO child VALUES (1), (2)");
    write(stale, "UPDATE t SET b = 'offline'");
    write(stale, "INSERT INTO t VALUES (3, 'new', 'new')");
    deleteAndCollect("id = 1");
    reunite();
    assertThat(query(peer, "SELECT id || b FROM t")).containsExactly("2offline", "3new");
    assertThat(query(stale, "SELECT parent FROM child")).containsExactly("2");
    assertThat(query(stale, LISTED)).containsExactly("collected 1 a a", "delete 1 b offline");
  }

  @Test
  void insertOverAnOutdatedTombstoneBeatsTheLaterOneThatAnotherNodeStillHas() {
    write(peer, "DELETE FROM t WHERE id = 1");
    Peers.sendMissing(peer, stale);
    write(peer, "INSERT INTO t VALUES (1, 'second', 'second')");
    write(peer, "DELETE FROM t WHERE id = 1");
    Replica third = open(ReplicaConfig.memory(new ActorId(0, 3)), TABLE);
    Peers.sendMissing(peer, third);
    Replicas.collectTombstones(peer);
    Peers.compareKeys(stale, peer);
    Peers.sendMissing(peer, stale);

    write(stale, "INSERT INTO t VALUES (1, 'third', 'third')");
    Peers.sendMissing(stale, third);

    assertThat(query(third, IDS)).containsExactly("1", "2");
  }

  @Test
  void rowWhoseColumnsWereAllOverwrittenIsKeptAndListedOnce() {
    write(stale, "UPDATE t SET a = 'x', b = 'y'");
    deleteAndCollect("id = 1");
    Peers.compareKeys(stale, peer);
    reunite();
    assertThat(query(peer, IDS)).containsExactly("1", "2");
    assertThat(query(stale, LISTED)).containsExactly("revived 1");
  }

  @Test
  void rowIsRemovedIfItsTombstoneIsCollectedBetweenTheComparisonAndTheSync() {
    Reaper.Rules all = _ -> new Reaper.Rule(Long.MAX_VALUE, null);
    write(peer, "DELETE FROM t WHERE id = 1");
    assertThat(peer.reap(all)).isZero();
    Peers.compareKeys(stale, peer);
    assertThat(peer.reap(all)).isEqualTo(1);
    Peers.sendMissing(peer, stale);
    assertThat(query(stale, IDS)).containsExactly("2");
  }

  @Test
  void rowsOfAParkedVersionAreNotDeleted() {
    write(stale, "INSERT INTO t VALUES (3, 'a', 'b')");
    Peers.failClockInserts(peer, "NEW.id = 3");
    Peers.sendMissing(stale, peer);
    deleteAndCollect("id = 1");
    Peers.compareKeys(stale, peer);
    assertThat(query(stale, IDS)).containsExactly("2", "3");
  }

  @Test
  void rowThatHasLostItsClockOnThePeerIsNotDeleted() {
    deleteAndCollect("id = 1");
    peer.connection().exec("DELETE FROM t__vg_clock WHERE id = 2");
    Peers.compareKeys(stale, peer);
    assertThat(query(stale, IDS)).containsExactly("2");
  }

  @Test
  void rowsInThePeersShadowStorageAreNotDeleted() {
    write(peer, "DELETE FROM t WHERE id = 1");
    Replica withoutTable = open(ReplicaConfig.memory(new ActorId(0, 3)));
    Peers.sendMissing(peer, withoutTable);
    Replicas.collectTombstones(withoutTable);
    Peers.compareKeys(stale, withoutTable);
    assertThat(query(stale, IDS)).containsExactly("2");
  }

  @Test
  void insertUnderAVersionThatACopyOfTheDiskHasUsedIsKept() {
    Replica copy = open(ReplicaConfig.image(peer.image()));
    deleteAndCollect("id = 1");
    write(copy, "INSERT INTO t VALUES (3, 'a', 'b')");
    Peers.compareKeys(copy, peer);
    assertThat(query(copy, IDS)).contains("3");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void deletedRowThatTheStaleNodeHasReissuedIsListed(boolean hasMarker) {
    reissueOnStaleNode(peer, hasMarker);
    write(stale, "INSERT INTO t VALUES (3, 'new', 'new')");
    deleteAndCollect("id = 1");
    reunite();
    assertThat(query(peer, IDS)).containsExactly("1", "2", "3");
    assertThat(query(stale, LISTED)).containsExactly("revived 1");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void deletedRowIsListedAlsoIfItsReissueIsPushedBeforeTheComparison(boolean hasMarker) {
    Effect.Apply push = reissueOnStaleNode(peer, hasMarker);
    deleteAndCollect("id = 1");
    peer.apply(push);
    assertThat(query(peer, IDS)).containsExactly("2");
    reunite();
    assertThat(query(peer, IDS)).containsExactly("1", "2");
    assertThat(query(stale, LISTED)).containsExactly("revived 1");
  }

  @Test
  void pushedInsertOfANodeThatHasNotCollectedIsApplied() {
    write(stale, "INSERT INTO t VALUES (3, 'new', 'new')");
    deleteAndCollect("id = 1");
    var epoch = new Epoch(stale.actor(), Epoch.nextId(0, clock.now(), 0), 1, 1);
    peer.apply(new Effect.Apply(Peers.writtenBy(stale), List.of(epoch), RangeSet.of(0, 0)));
    assertThat(query(peer, IDS)).containsExactly("2", "3");
  }

  @Test
  @Tag("long")
  void rowsThatMayBeNewDisplaceNoOtherEntry() {
    write(stale, "UPDATE t SET a = 'x', b = 'y' WHERE id = 1");
    write(stale, "UPDATE t SET a = 'lost' WHERE id = 2");
    Replica forked = open(ReplicaConfig.memory(new ActorId(0, 3)), TABLE);
    write(forked, "INSERT INTO t(id) SELECT value FROM generate_series(3, 70000)");
    reissueOnStaleNode(forked, /* hasMarker= */ true);
    deleteAndCollect("true");

    Peers.compareKeys(stale, peer);

    assertThat(query(stale, LISTED + " WHERE key <= 3"))
        .containsExactlyInAnyOrder("revived 1", "delete 2 a lost", "collected 2 b b", "revived 3");
  }

  /// Returns the broadcast of the reissue.
  private Effect.Apply reissueOnStaleNode(Replica writer, boolean hasMarker) {
    var reissued = new ArrayList<Changeset>();
    var reissuer = new Reissuer(new ActorId(1, 1), reissued::add);
    Peers.writtenBy(writer).forEach(reissuer::add);
    reissuer.finish();
    var branch = new Branch(new Epoch(writer.actor(), 1, 1, 1), RangeSet.of(1, 1));
    List<Epoch> markers =
        hasMarker ? reissuer.markers(List.of(branch.markerId(1))).epochs() : List.of();
    stale.apply(new Effect.Apply(reissued, markers, RangeSet.EMPTY));
    return new Effect.Apply(reissued, markers, RangeSet.of(0, reissued.size() - 1));
  }

  @Test
  void rowThatIsReplacedDuringTheComparisonIsKept() {
    deleteAndCollect("true");
    comparison()
        .run(request -> {
          if (request instanceof VerifyRequest.FindAbsent) {
            write(stale, "REPLACE INTO t VALUES (2, 'new', 'new')");
          }
          return peer.verify(request, _ -> {});
        });
    assertThat(query(stale, IDS)).containsExactly("2");
  }

  @Test
  void interruptedComparisonAdoptsNoHorizonAndIsRepeated() {
    write(peer, "INSERT INTO t(id) SELECT value FROM generate_series(3, 5000)");
    Peers.sendMissing(peer, stale);
    deleteAndCollect("id IN (1, 4096, 4097, 5000)");
    var requests = new AtomicInteger();
    assertThatThrownBy(() ->
            comparison()
                .run(request ->
                    requests.incrementAndGet() > 2
                        ? new VerifyResponse.Failed(VerifyResponse.Cause.UNREACHABLE, "gone")
                        : peer.verify(request, _ -> {})))
        .hasMessage("gone");
    assertThat(stale.loadGcState().horizon()).isEqualTo(GcHorizon.EMPTY);
    assertThat(Peers.compareKeys(stale, peer).removed()).isEqualTo(4);
    reunite();
  }

  @Test
  void rowsOfSeveralTablesAreRemovedInOneTransaction() {
    List<String> schema = List.of(TABLE, "CREATE TABLE other(id INTEGER PRIMARY KEY NOT NULL, a)");
    peer.applySchema(schema);
    stale.applySchema(schema);
    write(peer, "INSERT INTO other VALUES (1, 'a')");
    Peers.sendMissing(peer, stale);
    write(peer, "DELETE FROM other");
    deleteAndCollect("true");
    var rowsAfterCommits = new ArrayList<List<String>>();
    LocalRows rows =
        stale.localRows(
            _ -> rowsAfterCommits.add(query(stale, IDS + " UNION ALL SELECT id FROM other")));
    new KeyComparison(new Effect.CompareKeys(peer.actor(), GcHorizon.EMPTY), rows)
        .run(request -> peer.verify(request, _ -> {}));
    assertThat(rowsAfterCommits).containsExactly(List.of());
  }

  @Test
  void pushedUpdateOfACollectedRowIsLeftToSync() {
    write(stale, "UPDATE t SET a = 'x' WHERE id = 1");
    write(stale, "UPDATE t SET a = 'x' WHERE id = 2");
    deleteAndCollect("id = 1");
    peer.apply(new Effect.Apply(Peers.writtenBy(stale), List.of(), RangeSet.of(0, 1)));
    assertThat(query(peer, "SELECT id || a FROM t")).containsExactly("2x");
    ActorVersions received = Objects.requireNonNull(peer.versionVector().get(stale.actor()));
    assertThat(received.gaps()).isEqualTo(RangeSet.of(1, 1));
  }

  @Test
  void pushedDdlIsLeftToSyncWithAnEarlierUpdateOfACollectedRow() {
    write(stale, "UPDATE t SET a = 'x' WHERE id = 1");
    deleteAndCollect("id = 1");
    var key = PackedKey.pack(List.of(SqlValue.of(1)));
    var row = new Change(Changeset.SCHEMA_TABLE, key, "definition", SqlValue.of(1), 1, 1, Seq.ZERO);
    var batch = new ArrayList<>(Peers.writtenBy(stale));
    batch.add(
        new Changeset.Full(
            stale.actor(),
            new DbVersion(2),
            List.of(row),
            SeqRange.upTo(Seq.ZERO),
            Seq.ZERO,
            new Timestamp(1)));

    assertThat(
            PushFilter.apply(
                peer.sql(),
                peer.core().engine().tables(),
                peer.core().engine().epochs(),
                batch,
                RangeSet.of(0, 1)))
        .isEmpty();
  }

  @Test
  void keyThatIsReinsertedAfterTheComparisonBeatsARemainingTombstone() {
    Replica keeper = open(ReplicaConfig.memory(new ActorId(0, 3)), TABLE);
    write(peer, "DELETE FROM t");
    Peers.sendMissing(peer, keeper);
    Replicas.collectTombstones(peer);
    reunite();
    write(stale, "INSERT INTO t(id) VALUES (1)");
    Peers.sendMissing(stale, keeper);
    assertThat(query(keeper, IDS)).containsExactly("1");
  }

  @Test
  void insertBeforeTheSyncNeitherResetsNorRevivesARowThatHasNotArrived() {
    write(peer, "INSERT INTO t VALUES (3, 'a', 'b'), (4, 'a', 'b')");
    write(peer, "UPDATE t SET a = 'edited' WHERE id = 3");
    deleteAndCollect("id = 1");
    write(peer, "DELETE FROM t WHERE id = 4");
    Peers.compareKeys(stale, peer);
    assertThat(Checker.check(stale.connection(), CheckProgress.NONE).findings()).isEmpty();
    Replica restarted = open(ReplicaConfig.image(stale.image()));

    write(restarted, "INSERT INTO t VALUES (3, 'z', 'z'), (4, 'z', 'z') ON CONFLICT DO NOTHING");
    Peers.sendMissing(restarted, peer);

    assertThat(query(peer, "SELECT id || a FROM t")).containsExactly("2a", "3edited");
  }

  @Test
  void nodeThatAwaitsVersionsPassesOnTheDeletions() {
    Replica other = open(ReplicaConfig.memory(new ActorId(0, 3)), TABLE);
    Peers.sendMissing(peer, other);
    deleteAndCollect("id = 1");
    Peers.compareKeys(stale, peer);

    Peers.compareKeys(other, stale);

    assertThat(query(other, IDS)).containsExactly("2");
  }

  @Test
  void collectionEndsTheWaitForVersionsThatNeverArrive() {
    write(peer, "REPLACE INTO t VALUES (1, 'a', 'b')");
    deleteAndCollect("id = 1");
    Peers.compareKeys(stale, peer);

    write(stale, "DELETE FROM t");
    Replicas.collectTombstones(stale);

    assertThat(stale.tables().initialLengths()).isEqualTo(peer.tables().initialLengths());
  }

  @Test
  void collectionChangesNeitherOtherTablesNorTheRecordsOfUsers() {
    peer.applySchema(List.of(TABLE, "CREATE TABLE other(id INTEGER PRIMARY KEY NOT NULL, a)"));
    for (String sql :
        List.of(
            "INSERT INTO __vg_protected VALUES ('users', 'app', 'x')",
            "DELETE FROM __vg_protected")) {
      peer.transact(session -> {
        ((WriteSession) session)
            .writeProtected(connection -> {
              try (Statement statement = connection.prepare(sql)) {
                statement.run();
              }
            });
        return true;
      });
    }
    deleteAndCollect("true");
    assertThat(peer.tables().initialLengths()).isEqualTo(InitialLengths.NONE.with("t", 3));
    assertThat(query(peer, "SELECT name FROM __vg_protected__vg_clock")).containsExactly("app");
  }

  @Test
  void horizonIsDerivedFromTheWatermarkOfAnEarlierRelease() {
    write(peer, "UPDATE t SET a = 'later' WHERE id = 2");
    peer.connection()
        .exec(
            """
            UPDATE __vg_log SET ts = 1700000000 << 32 WHERE version = 1;
            INSERT INTO __vg_state VALUES ('first_life', 3), ('standing', '1790000000 1750000000 0 9')
            """);
    TombstoneGcState upgraded = open(ReplicaConfig.image(peer.image())).loadGcState();
    assertThat(upgraded.horizon()).isEqualTo(GcHorizon.EMPTY.with(peer.actor(), 1));
  }

  @Test
  void onlyHostOwnedTablesHaveARetentionByDefault() {
    assertThat(
            Stream.of("discovery_services", "discovery_kv", "discovery_queries", "t")
                .filter(table -> ReaperConfig.OFF.retentionOf(table, Duration.ZERO) != null))
        .containsExactly("discovery_services");
  }

  private Replica open(ReplicaConfig config, String... schema) {
    Replica replica = Replica.open(config, clock);
    opened.add(replica);
    if (schema.length > 0) {
      replica.applySchema(List.of(schema));
    }
    return replica;
  }

  private KeyComparison comparison() {
    return new KeyComparison(
        new Effect.CompareKeys(peer.actor(), peer.loadGcState().horizon()),
        stale.localRows(_ -> {}));
  }

  private void deleteAndCollect(String condition) {
    write(peer, "DELETE FROM t WHERE " + condition);
    Replicas.collectTombstones(peer);
  }

  private void reunite() {
    Peers.compareKeys(stale, peer);
    Peers.sendMissing(peer, stale);
    Peers.sendMissing(stale, peer);
    assertThat(stale.digest()).isEqualTo(peer.digest());
    assertThat(Checker.check(stale.connection(), CheckProgress.NONE).findings()).isEmpty();
  }

  private static void write(Replica replica, String sql) {
    replica.transact(session -> session.execute(sql));
  }

  private static List<String> query(Replica replica, String sql) {
    return replica.connection().query(sql).texts();
  }
}
