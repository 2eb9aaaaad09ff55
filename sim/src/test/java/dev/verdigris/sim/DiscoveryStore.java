package dev.verdigris.sim;

import dev.verdigris.crr.types.ChunkSink;
import dev.verdigris.discovery.environment.CatalogStore;
import dev.verdigris.discovery.tables.CatalogKey;
import dev.verdigris.discovery.tables.CatalogRows;
import dev.verdigris.discovery.tables.CatalogTables;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.model.SqlValue;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.EpochState;
import dev.verdigris.protocol.Need;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.protocol.TombstoneGcState;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.BroadcastRead;
import dev.verdigris.store.Commit;
import dev.verdigris.store.ContentDigest;
import dev.verdigris.store.LocalResult;
import dev.verdigris.store.LocalTable;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.database.Replica;
import dev.verdigris.time.HybridClock;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A production database in memory with the catalog's tables, and discovery's access to it. Local
/// transactions wait for the process's writer and are replicated like those of any client.
///
/// An in-memory database has one connection, which the readers share with the writer. No event
/// interrupts another, so they see only committed rows.
final class DiscoveryStore implements HostStore, DiscoveryAgent.Database {
  private static final Map<String, CatalogKey.Kind> KINDS =
      Map.of(
          CatalogTables.NODES, CatalogKey.Kind.NODE,
          CatalogTables.SERVICES, CatalogKey.Kind.SERVICE,
          CatalogTables.DEREGISTRATIONS, CatalogKey.Kind.SERVICE,
          CatalogTables.CHECKS, CatalogKey.Kind.CHECK);

  /// The actor of the template. Its bytes occur only where a host's actor ID belongs.
  private static final ActorId PLACEHOLDER_ACTOR =
      new ActorId(0x5eed_7e3a_91c4_0b2dL, 0x8f1d_63a9_4c5e_72b7L);

  /// Creating the tables for each host would be a large part of a run's cost.
  private static final String TEMPLATE = latin1(template());

  private final ArrayDeque<Supplier<@Nullable Commit>> writes = new ArrayDeque<>();
  private final List<Runnable> machineFollowers = new ArrayList<>();
  private ActorId actor;
  private byte[] disk;
  private HybridClock clock = new HybridClock(() -> 0);
  private @Nullable Replica replica;
  private @Nullable Subscription subscription;

  DiscoveryStore(ActorId actor) {
    this.actor = actor;
    disk = emptyDisk(actor);
  }

  private static byte[] emptyDisk(ActorId actor) {
    // ISO 8859-1 maps bytes to characters one to one.
    return TEMPLATE
        .replace(latin1(PLACEHOLDER_ACTOR.toBytes()), latin1(actor.toBytes()))
        .getBytes(StandardCharsets.ISO_8859_1);
  }

  /// Replaces the database by an empty one. The host must be down.
  void erase(ActorId newActor) {
    actor = newActor;
    disk = emptyDisk(newActor);
  }

  @Override
  public void assignNewActor(ActorId newActor, long lastPreviousVersion) {
    actor = newActor;
    disk = Replica.assignNewActor(disk, newActor, lastPreviousVersion);
  }

  /// Opens a database with the tables and no rows.
  static Replica openEmpty() {
    Replica empty = Replica.open(ReplicaConfig.memory(PLACEHOLDER_ACTOR), new HybridClock(() -> 0));
    empty.applySchema(List.of(CatalogTables.SCHEMA, DiscoveryAgent.MACHINES_SCHEMA));
    for (LocalTable table : LocalTable.values()) {
      empty.connection().exec(table.createSql());
    }
    return empty;
  }

  private static String latin1(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  private static byte[] template() {
    try (Replica empty = openEmpty()) {
      return empty.image();
    }
  }

  @Override
  public Connection connection() {
    return replica().connection();
  }

  @Override
  public long hybridMillis() {
    return clock.now().unixMillis();
  }

  @Override
  public <T> CompletableFuture<T> write(
      SimProcess process, CompletableFuture<T> result, CatalogStore.Transaction<T> work) {
    submit(
        process,
        () -> {
          if (result.isDone()) {
            return null;
          }
          if (process.host().applyFailureRate > 0) {
            result.completeExceptionally(SqliteException.error("database or disk is full"));
            return null;
          }
          LocalResult<T> done;
          try {
            done =
                replica()
                    .<T, Exception>transact(session -> work.run(new CatalogRows(session::prepare)));
          } catch (Exception failure) {
            result.completeExceptionally(failure);
            return null;
          }
          Commit commit = done.commit();
          if (commit != null) {
            report(read(commit.version()));
          }
          result.complete(done.value());
          return commit;
        });
    return result;
  }

  @Override
  public CompletableFuture<Boolean> replaceLocalRows(
      SimProcess process, LocalTable table, List<List<@Nullable Object>> rows) {
    var result = new CompletableFuture<Boolean>();
    submit(
        process,
        () -> {
          if (process.host().applyFailureRate > 0) {
            result.completeExceptionally(SqliteException.error("database or disk is full"));
          } else {
            replica().replaceLocalRows(table, rows);
            result.complete(true);
          }
          return null;
        });
    return result;
  }

  /// Keeps the writer busy, as a long transaction does.
  void stall(SimProcess process, Duration duration) {
    process.host().commitDelay = duration;
    submit(process, () -> null);
    process.host().commitDelay = Duration.ZERO;
  }

  /// The writer calls [#transact] once for each submission, in order.
  private void submit(SimProcess process, Supplier<@Nullable Commit> write) {
    writes.add(write);
    process.transact(List.of());
  }

  @Override
  public @Nullable Commit transact(List<Workload.Sql> statements) {
    return writes.remove().get();
  }

  @Override
  public SortedMap<ActorId, ActorVersions> apply(Effect.Apply effect) {
    SortedMap<ActorId, ActorVersions> updated = replica().apply(effect).updatedVersions();
    if (effect.batch().stream()
        .anyMatch(each -> each instanceof Changeset.Full full && !full.coversWholeTransaction())) {
      // The last chunk also applies those that were buffered.
      machineFollowers.forEach(Runnable::run);
      if (subscription != null) {
        subscription.hasLostKeys = true;
      }
    }
    report(effect.batch());
    return updated;
  }

  @Override
  public CatalogStore.Changes subscribe(Runnable wake) {
    var created = new Subscription(wake);
    subscription = created;
    return created;
  }

  @Override
  public void followMachines(Runnable wake) {
    machineFollowers.add(wake);
  }

  private final class Subscription implements CatalogStore.Changes {
    final Runnable wake;
    Set<CatalogKey> keys = new LinkedHashSet<>();
    boolean hasLostKeys;

    Subscription(Runnable wake) {
      this.wake = wake;
    }

    @Override
    public CatalogStore.@Nullable Batch take() {
      var batch = new CatalogStore.Batch(keys, Set.of());
      keys = new LinkedHashSet<>();
      return hasLostKeys ? null : batch;
    }

    @Override
    public void close() {
      subscription = null;
    }
  }

  private void report(List<? extends Changeset> changesets) {
    Subscription current = subscription;
    for (Changeset each : changesets) {
      for (Change change :
          each instanceof Changeset.Full full ? full.changes() : List.<Change>of()) {
        if (change.table().equals(DiscoveryAgent.MACHINES)) {
          machineFollowers.forEach(Runnable::run);
        } else if (current != null) {
          current.keys.add(keyOf(change));
        }
      }
    }
    if (current != null) {
      current.wake.run();
    }
  }

  private static CatalogKey keyOf(Change change) {
    try {
      List<String> key =
          change.key().unpack().stream()
              .map(value -> new String(((SqlValue.Text) value).utf8(), StandardCharsets.UTF_8))
              .toList();
      return new CatalogKey(
          Objects.requireNonNull(KINDS.get(change.table())),
          key.getFirst(),
          key.size() > 1 ? CatalogRows.deregisteredInstance(key.get(1)) : "");
    } catch (MalformedMessageException malformed) {
      throw new AssertionError(malformed);
    }
  }

  @Override
  public void open(HybridClock processClock) {
    clock = processClock;
    replica =
        Replica.open(
            new ReplicaConfig(
                new ReplicaConfig.Location.Image(disk),
                actor,
                ReplicaConfig.CACHE_KIB_MIN,
                ReplicaConfig.Durability.NORMAL),
            clock);
  }

  @Override
  public void crash() {
    disk = replica().image();
    close();
  }

  @Override
  public void close() {
    writes.clear();
    machineFollowers.clear();
    subscription = null;
    if (replica != null) {
      replica.close();
      replica = null;
    }
  }

  @Override
  public EpochState loadEpochs() {
    return replica().loadEpochs();
  }

  @Override
  public SortedMap<ActorId, ActorVersions> versionVector() {
    return replica().versionVector();
  }

  @Override
  public List<Changeset.Full> read(DbVersion own) {
    var chunks = new ArrayList<Changeset.Full>();
    replica()
        .readVersion(
            own,
            each -> {
              if (each instanceof Changeset.Full full) {
                chunks.add(full);
              }
            });
    return chunks;
  }

  @Override
  public void readForBroadcast(BroadcastRead read, ChunkSink sink) {
    replica().readForBroadcast(read.version(), read.earlier(), sink);
  }

  @Override
  public void read(Need need, ChunkSink sink) {
    replica().read(need, sink);
  }

  @Override
  public void saveMembers(List<PersistedMember> members) {
    replica().saveMembers(members);
  }

  @Override
  public List<PersistedMember> loadMembers() {
    return replica().loadMembers();
  }

  @Override
  public void saveGcState(TombstoneGcState gcState) {
    replica().saveGcState(gcState);
  }

  @Override
  public TombstoneGcState loadGcState() {
    return replica().loadGcState();
  }

  @Override
  public List<List<@Nullable String>> query(String sql) {
    return SqlAccess.query(replica(), sql);
  }

  @Override
  public ContentDigest digest() {
    return replica().digest();
  }

  private Replica replica() {
    return Objects.requireNonNull(replica, "the node is down");
  }
}
