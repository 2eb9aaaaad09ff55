package dev.verdigris.sim;

import dev.verdigris.crr.reap.Reaper;
import dev.verdigris.crr.versions.ChunkSink;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.SqlValue;
import dev.verdigris.protocol.Need;
import dev.verdigris.protocol.RememberedMember;
import dev.verdigris.protocol.TombstoneGcState;
import dev.verdigris.schema.Ddl;
import dev.verdigris.sim.check.LazyAssert;
import dev.verdigris.sim.check.RowKey;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.Commit;
import dev.verdigris.store.ContentDigest;
import dev.verdigris.store.LocalWriteReplayer;
import dev.verdigris.store.RemoteResult;
import dev.verdigris.store.Replica;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.SchemaResult;
import dev.verdigris.time.HybridClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A production database in memory. Between two processes it is an image: the disk as of the last
/// commit.
final class SqliteStore implements HostStore {
  /// Pages of a database in memory are never cached, so the least is enough.
  private static final int CACHE_KIB = 64;

  /// Stands in the template where a host's own identity goes, and nowhere else.
  private static final ActorId ANYBODY =
      new ActorId(0x5eed_7e3a_91c4_0b2dL, 0x8f1d_63a9_4c5e_72b7L);

  /// A database with the tables and no rows: opening it takes a fifth of what making one takes.
  private static final Template WITHOUT_ROWS = Template.of(schemaOnly());

  /// The same with what clients have made before the run, as nobody of those who are left.
  private static final Template WITH_CLIENTS_TABLES = Template.of(withClientsTables());

  /// What a host that refuses changes does not take, from others or its own clients.
  private static final List<String> REFUSING =
      List.of(
          "CREATE TRIGGER IF NOT EXISTS no_insert BEFORE INSERT ON service"
              + " WHEN NEW.port = 8001 BEGIN SELECT RAISE(ABORT, 'not here'); END",
          "CREATE TRIGGER IF NOT EXISTS no_update BEFORE UPDATE ON service"
              + " WHEN NEW.port = 8001 BEGIN SELECT RAISE(ABORT, 'not here'); END");

  private static final List<String> ACCEPTING =
      List.of("DROP TRIGGER IF EXISTS no_insert", "DROP TRIGGER IF EXISTS no_update");

  private final Template template;
  private final boolean changesTables;
  private final boolean isImpatient;
  private ReplicaConfig.Location disk;

  /// What is left if the power fails.
  private ReplicaConfig.Location synced;

  private boolean refuses;
  private boolean hasRefused;
  private boolean schemaChanged;
  private boolean hasParked;
  private @Nullable Replica replica;

  /// Databases that were set aside and not looked through yet.
  private final List<ReplicaConfig.Location> former = new ArrayList<>();

  private final List<Commit> settled = new ArrayList<>();

  /// @param isImpatient whether it does with each batch what others may be about to do: what the
  ///     schema says of rows without a parent
  SqliteStore(ActorId actor, ClientsTables clientsTables, boolean isImpatient) {
    this.isImpatient = isImpatient;
    this.changesTables = clientsTables != ClientsTables.NONE;
    this.template = clientsTables == ClientsTables.MADE ? WITH_CLIENTS_TABLES : WITHOUT_ROWS;
    disk = empty(actor);
    synced = disk;
  }

  private ReplicaConfig.Location empty(ActorId actor) {
    return new ReplicaConfig.Location.Image(template.of(actor));
  }

  /// @param identities where the host's own identity goes
  private record Template(byte[] image, List<Integer> identities) {
    static Template of(byte[] image) {
      return new Template(image, places(image, ANYBODY.toBytes()));
    }

    byte[] of(ActorId actor) {
      byte[] copy = image.clone();
      byte[] identity = actor.toBytes();
      for (int at : identities) {
        System.arraycopy(identity, 0, copy, at, identity.length);
      }
      return copy;
    }
  }

  private static byte[] schemaOnly() {
    var config =
        new ReplicaConfig(
            new ReplicaConfig.Location.Memory(),
            ANYBODY,
            CACHE_KIB,
            ReplicaConfig.Durability.NORMAL);
    try (Replica replica = Replica.open(config, new HybridClock(() -> 0))) {
      replica.applySchema(Workload.SCHEMA);
      return replica.image();
    }
  }

  private static byte[] withClientsTables() {
    var clock = new HybridClock(() -> 0);
    try (Replica founder = Replica.open(ReplicaConfig.memory(new ActorId(1, 1)), clock);
        Replica replica = Replica.open(ReplicaConfig.image(WITHOUT_ROWS.image()), clock)) {
      founder.govern(Ddl.CLUSTER);
      replica.govern(Ddl.CLUSTER);
      founder.transact(
          session -> {
            Workload.CLIENTS_TABLES.forEach(session::execute);
            return true;
          });
      var made = new ArrayList<Changeset>();
      founder.readVersion(new DbVersion(1), made::add);
      replica.apply(made);
      return replica.image();
    }
  }

  private static List<Integer> places(byte[] image, byte[] pattern) {
    var places = new ArrayList<Integer>();
    for (int at = 0; at + pattern.length <= image.length; at++) {
      if (Arrays.equals(image, at, at + pattern.length, pattern, 0, pattern.length)) {
        places.add(at);
      }
    }
    return places;
  }

  @Override
  public void open(HybridClock clock) {
    replica =
        Replica.open(
            new ReplicaConfig(disk, null, CACHE_KIB, ReplicaConfig.Durability.NORMAL), clock);
    if (changesTables) {
      replica.govern(Ddl.CLUSTER);
    }
    synced = disk;
    if (hasRefused || schemaChanged) {
      settle();
    }
  }

  @Override
  public void crash() {
    disk = image();
    close();
  }

  @Override
  public void losePower() {
    disk = synced;
    close();
  }

  private ReplicaConfig.Location image() {
    return new ReplicaConfig.Location.Image(replica().image());
  }

  @Override
  public void refuseChanges(boolean refusing) {
    refuses = refusing;
    hasRefused = true;
    if (replica != null) {
      settle();
    }
  }

  @Override
  public void changeSchema() {
    schemaChanged = true;
    if (replica != null) {
      settle();
    }
  }

  @Override
  public boolean isComparable(boolean changedSomewhere) {
    // Rows may come before their table.
    return !refuses && !changesTables && schemaChanged == changedSomewhere;
  }

  /// Makes the database what it is to be. What was refused before is tried again. A new schema
  /// waits until nothing is refused: its new columns may bring in what is.
  private void settle() {
    for (String statement : refuses ? REFUSING : ACCEPTING) {
      replica().transact(session -> session.execute(statement));
    }
    if (refuses) {
      return;
    }
    SchemaResult result =
        replica().applySchema(schemaChanged ? Workload.SCHEMA_LATER : Workload.SCHEMA);
    LazyAssert.hold(result.commit() == null, () -> "a new schema has written rows");
  }

  @Override
  public @Nullable Commit transact(List<Workload.Sql> statements) {
    try {
      Commit commit =
          replica()
              .transact(
                  session -> {
                    Tables.run(session, statements);
                    return true;
                  })
              .commit();
      synced = image();
      return commit;
    } catch (SqliteException e) {
      if (refuses || changesTables && !e.isFatal()) {
        return null; // the table is gone, or there already
      }
      throw e;
    }
  }

  @Override
  public SortedMap<ActorId, ActorVersions> apply(List<Changeset> batch) {
    RemoteResult result = replica().apply(batch);
    hasParked = result.hasParked();
    LazyAssert.hold(
        result.schema() == null || result.schema().commit() == null,
        () -> "following the cluster's schema has written rows");
    Commit forOthers = isImpatient ? replica().settleOrphans(Duration.ZERO) : null;
    Stream.of(result.settled(), forOthers)
        .filter(Objects::nonNull)
        .forEach(
            commit -> {
              settled.add(commit);
              synced = image();
            });
    return result.books();
  }

  @Override
  public List<Commit> takeSettled() {
    List<Commit> taken = List.copyOf(settled);
    settled.clear();
    return taken;
  }

  @Override
  public @Nullable Commit settle(Duration patience) {
    Commit commit = replica().settleOrphans(patience);
    synced = commit == null ? synced : image();
    return commit;
  }

  @Override
  public boolean hasParked() {
    return hasParked;
  }

  @Override
  public SortedMap<ActorId, ActorVersions> books() {
    return replica().books();
  }

  @Override
  public List<Changeset.Full> read(DbVersion own) {
    var chunks = new ArrayList<Changeset.Full>();
    replica()
        .readVersion(
            own,
            changeset -> {
              if (changeset instanceof Changeset.Full full) {
                chunks.add(full);
              }
            });
    return chunks;
  }

  @Override
  public void read(Need need, ChunkSink sink) {
    replica().read(need, sink);
  }

  @Override
  public void remember(List<RememberedMember> members) {
    replica().remember(members);
  }

  @Override
  public List<RememberedMember> remembered() {
    return replica().remembered();
  }

  @Override
  public void keep(TombstoneGcState standing) {
    replica().keep(standing);
  }

  @Override
  public TombstoneGcState standing() {
    return replica().standing();
  }

  @Override
  public long forget(long before) {
    replica().reap(_ -> new Reaper.Rule(before, null));
    replica().pruneLog();
    return replica().firstLife();
  }

  @Override
  public List<Commit> beginLives(long from) {
    replica().beginLives(from);
    return replica().claimAll();
  }

  @Override
  public void beginAnew(ActorId fresh, TombstoneGcState standing) {
    former.add(disk);
    try (Replica made =
        Replica.open(
            new ReplicaConfig(empty(fresh), null, CACHE_KIB, ReplicaConfig.Durability.NORMAL),
            new HybridClock(() -> 0))) {
      made.keep(standing);
      disk = new ReplicaConfig.Location.Image(made.image());
    }
    synced = disk;
  }

  @Override
  public List<Commit> writeAgain() {
    var commits = new ArrayList<Commit>();
    for (ReplicaConfig.Location one : former) {
      try (Replica old =
          Replica.open(
              new ReplicaConfig(one, null, CACHE_KIB, ReplicaConfig.Durability.NORMAL),
              new HybridClock(() -> 0))) {
        LocalWriteReplayer.writeAgain(
            old,
            replica().books(),
            work -> {
              @Nullable Commit commit = replica().transact(work).commit();
              if (commit != null) {
                commits.add(commit);
              }
            });
      }
    }
    former.clear();
    synced = image();
    return commits;
  }

  @Override
  public SortedMap<RowKey, SortedMap<String, SqlValue>> rows() {
    return Tables.rows(replica(), schemaChanged);
  }

  @Override
  public List<List<@Nullable String>> query(String sql) {
    return Tables.query(replica(), sql);
  }

  @Override
  public ContentDigest digest() {
    return replica().digest();
  }

  private Replica replica() {
    if (replica == null) {
      throw new IllegalStateException("the node is down");
    }
    return replica;
  }

  @Override
  public void close() {
    if (replica != null) {
      replica.close();
      replica = null;
    }
  }
}
