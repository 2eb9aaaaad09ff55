package dev.verdigris.store.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Seq;
import dev.verdigris.model.Timestamp;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.protocol.Need;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.schema.Ddl;
import dev.verdigris.schema.Permission;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.LocalSession;
import dev.verdigris.store.QuerySession;
import dev.verdigris.store.QueryWork;
import dev.verdigris.store.ReaperConfig;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.StoreConfig;
import dev.verdigris.store.StoreException;
import dev.verdigris.time.HybridClock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreTest {
  private static final String SCHEMA = "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a TEXT)";
  private static final int JOBS_MAX = 4;

  @TempDir private Path directory = Path.of("");

  private final List<DbVersion> committed = Collections.synchronizedList(new ArrayList<>());
  private final List<Store> opened = new ArrayList<>();

  private Store open(long id, int jobsMax) {
    var config =
        new StoreConfig(
            ReplicaConfig.file(directory.resolve(id + ".db"), new ActorId(0, id)),
            2,
            jobsMax,
            StoreConfig.WAL_THRESHOLD_BYTES_DEFAULT);
    var clock = new HybridClock(() -> 1_000_000_000L);
    Store store = Store.open(config, clock, commit -> committed.add(commit.version()));
    store.applySchema(Deadline.NONE, List.of(SCHEMA));
    opened.add(store);
    return store;
  }

  @BeforeEach
  void clearCommits() {
    committed.clear();
  }

  @AfterEach
  void close() {
    opened.forEach(Store::close);
  }

  private static long execute(Store store, String sql) {
    return store.transact(Deadline.NONE, session -> session.execute(sql)).value();
  }

  private static String query(Store store, String sql) {
    return store.query(
        Deadline.NONE,
        session -> {
          try (Statement row = session.prepare(sql)) {
            row.step();
            return String.valueOf(row.columnText(0));
          }
        });
  }

  @Test
  void concurrentVirtualThreadWritesAreNotifiedInVersionOrder() {
    Store store = open(1, 1_000);
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<Long>> writes =
          LongStream.range(0, 200)
              .mapToObj(i ->
                  threads.submit(() -> execute(store, "INSERT INTO t VALUES (" + i + ", 'x')")))
              .toList();
      assertThat(writes)
          .allSatisfy(write -> assertThat(write).succeedsWithin(Duration.ofSeconds(60)));
    }
    assertThat(query(store, "SELECT count(*) FROM t")).isEqualTo("200");
    assertThat(committed)
        .isEqualTo(LongStream.rangeClosed(1, 200).mapToObj(DbVersion::new).toList());
    assertThat(store.versionVector().get(store.actor()))
        .isNotNull()
        .matches(versions -> versions.head().equals(new DbVersion(200)));
  }

  @Test
  void exceptionFromWorkPropagatesUnchangedAndRollsBack() {
    Store store = open(1, JOBS_MAX);
    assertThatThrownBy(() ->
            store.transact(
                Deadline.NONE,
                session -> {
                  session.execute("INSERT INTO t VALUES (1, 'x')");
                  throw new IOException("the client went away");
                }))
        .isExactlyInstanceOf(IOException.class)
        .hasMessage("the client went away");
    assertThat(query(store, "SELECT count(*) FROM t")).isEqualTo("0");
  }

  @Test
  void asyncTransactionReportsItsOutcome() throws Exception {
    Store store = open(1, JOBS_MAX);
    var outcomes = new LinkedBlockingQueue<Store.Outcome<Long, IOException>>();
    store.transactAsync(
        Deadline.NONE,
        session -> session.execute("INSERT INTO t VALUES (1, 'x')"),
        true,
        outcomes::add);
    assertThat(outcomes.take().get().commit())
        .isNotNull()
        .matches(commit -> commit.version().equals(new DbVersion(1)));
    store.transactAsync(
        Deadline.NONE,
        session -> {
          session.execute("INSERT INTO t VALUES (2, 'x')");
          throw new IOException("no");
        },
        true,
        outcomes::add);
    assertThatThrownBy(outcomes.take()::get).isExactlyInstanceOf(IOException.class);
    assertThat(query(store, "SELECT count(*) FROM t")).isEqualTo("1");
  }

  @Test
  void inlineQueryReturnsResultOnlyIfFast() {
    Store store = open(1, JOBS_MAX);
    QueryWork<Long, RuntimeException> quick = session -> first(session, "SELECT 7");
    QueryWork<Long, RuntimeException> slow =
        session ->
            first(
                session,
                "WITH RECURSIVE n(i)"
                    + " AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 1000000)"
                    + " SELECT max(i) FROM n");
    Eventually.await().until(() -> Long.valueOf(7).equals(store.tryQueryInline(quick)));
    assertThat(store.tryQueryInline(slow)).isNull();
    Eventually.await().until(() -> Long.valueOf(7).equals(store.tryQueryInline(quick)));
    // A single slow query does not disable the pool.
    Eventually.await()
        .until(() ->
            store.tryQueryInline(quick) != null
                && store.tryQueryInline(slow) == null
                && store.tryQueryInline(quick) != null);
    assertThat(store.query(Deadline.NONE, slow)).isEqualTo(1_000_000);
  }

  private static long first(QuerySession session, String sql) {
    try (Statement statement = session.prepare(sql)) {
      statement.step();
      return statement.columnLong(0);
    }
  }

  @Test
  void readersCannotWriteOrTouchInternalObjects() {
    Store store = open(1, JOBS_MAX);
    for (String sql :
        List.of(
            "INSERT INTO t VALUES (1, 'x')",
            "DELETE FROM __vg_book",
            "CREATE TABLE x(y)",
            "COMMIT",
            "PRAGMA query_only = 0",
            "ATTACH ':memory:' AS m")) {
      assertThatThrownBy(() -> query(store, sql)).as(sql).isInstanceOf(SqliteException.class);
    }
    assertThat(query(store, "SELECT count(*) FROM crsql_changes")).isEqualTo("0");
  }

  @Test
  void crsqliteFunctionsReturnSiteIdAndVersion() {
    Store store = open(1, JOBS_MAX);
    assertThat(query(store, "SELECT crsql_db_version()")).isEqualTo("0");
    execute(store, "INSERT INTO t VALUES (7, 'x')");
    execute(store, "INSERT INTO t VALUES (8, crsql_db_version())");
    assertThat(query(store, "SELECT a FROM t WHERE id = 8")).isEqualTo("1");
    assertThat(
            query(
                store,
                "SELECT count(*) FROM crsql_changes WHERE site_id = crsql_site_id()"
                    + " AND db_version = crsql_db_version() AND pk = crsql_pack_columns(8)"))
        .isEqualTo("1");
    assertThat(
            query(
                store,
                "SELECT group_concat(cell) FROM crsql_changes, " + "crsql_unpack_columns(pk)"))
        .isEqualTo("7,8");
  }

  @Test
  void corrosionBookkeepingAndMemberViewsAreAvailable() {
    Store store = open(1, JOBS_MAX);
    Store other = open(2, JOBS_MAX);
    for (int i = 0; i < 5; i++) {
      execute(other, "INSERT INTO t VALUES (" + i + ", 'x')");
    }
    var changesets = new ArrayList<Changeset>();
    other.readVersion(new DbVersion(2), changesets::add);
    var five = new ArrayList<Changeset>();
    other.readVersion(new DbVersion(5), five::add);
    for (Changeset changeset : five) {
      var full = (Changeset.Full) changeset;
      changesets.add(
          new Changeset.Full(
              full.actor(),
              full.version(),
              full.changes(),
              full.seqs(),
              new Seq(7),
              full.timestamp()));
    }
    store.onWriter(replica -> replica.merger().apply(changesets));
    execute(store, "INSERT INTO t VALUES (9, 'own')");
    var identity =
        new Identity(
            new ActorId(0, 2),
            NodeAddress.of(new byte[] {127, 0, 0, 1}, 4001),
            new Timestamp(7),
            new ClusterId(3));
    var replaced =
        new Identity(new ActorId(0, 0), identity.address(), new Timestamp(6), identity.cluster());
    store.saveMembers(
        List.of(
            new PersistedMember(new MemberUpdate(replaced, 1, Liveness.DOWN), Duration.ZERO),
            new PersistedMember(
                new MemberUpdate(identity, 1, Liveness.SUSPECT), Duration.ofMillis(4))));

    assertThat(
            query(
                store,
                "SELECT group_concat(hex(substr(site_id, 16)) || db_version) "
                    + "FROM crsql_db_versions"))
        .as("version 5 is partial, and 3 and 4 are missing")
        .isEqualTo("011,022");
    assertThat(query(store, "SELECT hex(substr(site_id, 16)) || version FROM crsql_tracked_peers"))
        .isEqualTo("022");
    assertThat(
            query(
                store,
                "SELECT group_concat(start || '-' || end) "
                    + "FROM __corro_bookkeeping_gaps WHERE hex(actor_id) LIKE '%02'"))
        .isEqualTo("1-1,3-4,5-5");
    assertThat(
            query(
                store,
                "SELECT group_concat(db_version || ':' || start_seq || '-' || "
                    + "end_seq || '/' || last_seq) FROM __corro_seq_bookkeeping"))
        .isEqualTo("5:0-0/7");
    assertThat(query(store, "SELECT address || foca_state || rtt_min FROM __corro_members"))
        .isEqualTo(
            "127.0.0.1:4001{\"id\":{\"id\":\"00000000-0000-0000-0000-000000000002\","
                + "\"addr\":\"127.0.0.1:4001\",\"ts\":7,\"cluster_id\":3},"
                + "\"incarnation\":1,\"state\":\"Suspect\"}4");
  }

  @Test
  void statementIsInterruptedAtItsDeadline() {
    Store store = open(1, JOBS_MAX);
    String endless = "WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT sum(i) FROM n";
    Deadline soon = Deadline.after(Duration.ofMillis(500));
    assertThatThrownBy(() ->
            store.query(
                soon,
                session -> {
                  try (Statement row = session.prepare(endless)) {
                    return row.step();
                  }
                }))
        .isInstanceOfSatisfying(SqliteException.class, e -> assertThat(e.isInterrupted()).isTrue());
    assertThatThrownBy(() ->
            store.transact(
                Deadline.after(Duration.ofMillis(500)),
                session -> {
                  session.execute("INSERT INTO t VALUES (1, 'x')");
                  return session.execute(endless);
                }))
        .isInstanceOfSatisfying(SqliteException.class, e -> assertThat(e.isInterrupted()).isTrue());
    assertThat(query(store, "SELECT count(*) FROM t")).isEqualTo("0");
    assertThat(execute(store, "INSERT INTO t VALUES (1, 'x')")).isEqualTo(1);
  }

  @Test
  void writesAreRejectedWhenQueueIsFullOrDeadlinePasses() throws InterruptedException {
    Store store = open(1, 1);
    var running = new CountDownLatch(1);
    var release = new CountDownLatch(1);
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<?> blocker =
          threads.submit(() ->
              store.transact(
                  Deadline.NONE,
                  _ -> {
                    running.countDown();
                    release.await();
                    return 0;
                  }));
      running.await();
      List<Future<Long>> others =
          Stream.generate(() ->
                  threads.submit(() ->
                      store
                          .transact(Deadline.after(Duration.ofNanos(1)), LocalSession::changes)
                          .value()))
              .limit(3)
              .toList();
      // One of them gets the only queue slot, and times out although the writer is still blocked.
      try {
        Eventually.await().until(() -> others.stream().allMatch(Future::isDone));
      } finally {
        release.countDown();
      }
      assertThat(blocker).succeedsWithin(Duration.ofSeconds(60));
      assertThat(others)
          .extracting(StoreTest::reason)
          .containsExactlyInAnyOrder(
              StoreException.Reason.BUSY,
              StoreException.Reason.BUSY,
              StoreException.Reason.DEADLINE);
    }
  }

  private static StoreException.Reason reason(Future<?> failed) {
    try {
      failed.get();
      throw new AssertionError("the transaction ran although it should have been rejected");
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof StoreException rejection) {
        return rejection.reason();
      }
      throw new AssertionError(e);
    }
  }

  @Test
  void batchesAreMergedAndReadBackIncrementally() throws InterruptedException {
    Store from = open(1, JOBS_MAX);
    Store to = open(2, JOBS_MAX);
    execute(
        from,
        "WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 20000) "
            + "INSERT INTO t SELECT i, 'some text for row ' || i FROM n");
    for (int i = 0; i < 50; i++) {
      execute(from, "UPDATE t SET a = 'again' WHERE id = " + i % 10);
    }
    var changesets = new ArrayList<Changeset>();
    from.read(
        List.of(new Need.Whole(from.actor(), VersionRange.of(1, 1_000))),
        changeset -> {
          assertThat(query(from, "SELECT 1")).as("readers are free meanwhile").isEqualTo("1");
          changesets.add(changeset);
        });
    var done = new CountDownLatch(1);
    to.apply(
        changesets,
        result -> {
          assertThat(result).isNotNull();
          done.countDown();
        });
    done.await();
    assertThat(to.digest()).isEqualTo(from.digest());
    assertThat(to.versionVector()).isEqualTo(from.versionVector());
  }

  @Test
  void closedStoreRejectsRequests() {
    Store store = open(1, JOBS_MAX);
    store.close();
    assertThatThrownBy(() -> execute(store, "DELETE FROM t")).isInstanceOf(StoreException.class);
    assertThatThrownBy(() -> query(store, "SELECT 1")).isInstanceOf(StoreException.class);
    assertThatThrownBy(() -> store.apply(List.of(), _ -> {})).isInstanceOf(StoreException.class);
  }

  @Test
  void durabilityAndCacheSizeCanChangeAtRunTime() {
    Store store = open(1, JOBS_MAX);
    assertThat(pragma(store, "synchronous")).isEqualTo(1);
    var file = new ReplicaConfig.Location.File(directory.resolve("1.db"));
    store.reconfigure(
        new StoreConfig(
            new ReplicaConfig(file, null, 8_000, ReplicaConfig.Durability.FULL),
            2,
            JOBS_MAX,
            StoreConfig.WAL_THRESHOLD_BYTES_MIN));
    assertThat(pragma(store, "synchronous")).isEqualTo(2);
    assertThat(pragma(store, "cache_size")).isEqualTo(-4_000);
    assertThat(pragma(store, "journal_size_limit")).isEqualTo(StoreConfig.WAL_THRESHOLD_BYTES_MIN);
    assertThat(query(store, "SELECT count(*) FROM t")).isEqualTo("0");
  }

  @Test
  void childTableStaysWritableAfterSchemaFilesDropItsParent() {
    Store store = open(1, JOBS_MAX);
    store.setDdlMode(Deadline.NONE, Ddl.CLUSTER);
    execute(store, "CREATE TABLE c(id INTEGER PRIMARY KEY, t INTEGER REFERENCES t)");
    store.applySchema(Deadline.NONE, List.of(), Permission.DESTRUCTIVE);
    assertThat(execute(store, "INSERT INTO c VALUES (1, 1)")).isEqualTo(1);
  }

  @Test
  void recoversRowThatReferencesACompositeDeclaredKey() {
    Store store = open(1, JOBS_MAX);
    store.setDdlMode(Deadline.NONE, Ddl.CLUSTER);
    execute(store, "CREATE TABLE p(x int, y int, vg_row_id INTEGER PRIMARY KEY)");
    execute(store, "ALTER TABLE p ADD PRIMARY KEY (x, y)");
    execute(
        store, "CREATE TABLE c(id int PRIMARY KEY, x int, y int, FOREIGN KEY (x, y) REFERENCES p)");
    execute(store, "INSERT INTO p(x, y) VALUES (1, 2)");
    execute(store, "INSERT INTO c VALUES (7, 1, 2)");
    Path backup = directory.resolve("backup.db");
    SnapshotFile.copy(directory.resolve("1.db"), backup, () -> false);
    execute(store, "DELETE FROM c");

    new TableRecovery(store, new TableRecovery.Request("c", null, false))
        .run(backup, directory.resolve("scratch.db"));

    assertThat(query(store, "SELECT id || x || y FROM c")).isEqualTo("712");
  }

  @Test
  void tombstoneGcCanBeEnabledAtRunTime() {
    var config =
        StoreConfig.of(ReplicaConfig.file(directory.resolve("aging.db"), new ActorId(0, 9)));
    try (Store store = Store.open(config, new HybridClock(() -> 1_000_000_000L), _ -> {})) {
      store.applySchema(Deadline.NONE, List.of(SCHEMA));
      execute(store, "INSERT INTO t VALUES (1, 'x')");
      execute(store, "DELETE FROM t");
      store.allowTombstoneGc(Duration.ofDays(2).toSeconds(), Duration.ZERO);
      store.reconfigure(
          config.with(
              new ReaperConfig(
                  Duration.ofMillis(10),
                  ReaperConfig.ROWS_PER_STEP,
                  Collections.emptySortedMap(),
                  Duration.ofSeconds(60))));
      Eventually.await().until(() -> store.stats().reaper().removed() == 1);
    }
  }

  @Test
  void tombstonesAreKeptIfTheirTableHasALongerRetentionOrAFailingFilter() {
    Store store = open(1, JOBS_MAX);
    List<String> tables = List.of("failing", "longer", "t");
    store.applySchema(
        Deadline.NONE,
        tables.stream().map(name -> SCHEMA.replace(" t(", " " + name + "(")).toList());
    for (String table : tables) {
      execute(store, "INSERT INTO " + table + " VALUES (1, 'x')");
      execute(store, "DELETE FROM " + table);
    }
    var retentions = new TreeMap<String, ReaperConfig.Retention>();
    retentions.put("failing", new ReaperConfig.Retention(Duration.ofDays(1), "unknown = 1"));
    retentions.put("longer", new ReaperConfig.Retention(Duration.ofDays(3), null));
    store.allowTombstoneGc(Duration.ofDays(2).toSeconds(), Duration.ZERO);
    store.reconfigure(
        StoreConfig.of(ReplicaConfig.memory(new ActorId(0, 1)))
            .with(
                new ReaperConfig(
                    Duration.ofMillis(10),
                    ReaperConfig.ROWS_PER_STEP,
                    retentions,
                    Duration.ofDays(1))));
    Eventually.await().until(() -> store.stats().reaper().removed() > 0);
    assertThat(store.stats().reaper().removed()).isEqualTo(1);
    assertThat(store.stats().reaper().remaining()).isEqualTo(2);
  }

  @Test
  void tombstonesAreCountedBeforeRemovalIsAllowed() {
    Store store = open(1, JOBS_MAX);
    execute(store, "INSERT INTO t VALUES (1, 'x'), (2, 'y')");
    execute(store, "DELETE FROM t");
    store.reconfigure(
        StoreConfig.of(ReplicaConfig.memory(new ActorId(0, 1)))
            .with(
                new ReaperConfig(
                    Duration.ofHours(1),
                    ReaperConfig.ROWS_PER_STEP,
                    Collections.emptySortedMap(),
                    Duration.ofSeconds(60))));
    Eventually.await().until(() -> store.stats().reaper().remaining() == 2);
  }

  private static long pragma(Store store, String name) {
    return store.onWriter(replica -> {
      try (Statement value = replica.connection().prepare("PRAGMA " + name)) {
        value.step();
        return value.columnLong(0);
      }
    });
  }
}
