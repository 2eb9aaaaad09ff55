package dev.verdigris.sim;

import dev.verdigris.crr.reap.Reaper;
import dev.verdigris.crr.types.ChunkSink;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.SqlValue;
import dev.verdigris.protocol.EpochState;
import dev.verdigris.protocol.Need;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.protocol.TombstoneGcState;
import dev.verdigris.schema.Ddl;
import dev.verdigris.sim.check.LazyAssert;
import dev.verdigris.sim.check.RowKey;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.Commit;
import dev.verdigris.store.ContentDigest;
import dev.verdigris.store.RemoteResult;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.SchemaResult;
import dev.verdigris.store.database.LocalWriteReplayer;
import dev.verdigris.store.database.Replica;
import dev.verdigris.time.HybridClock;
import dev.verdigris.verify.VerifyRequest;
import dev.verdigris.verify.VerifyResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A production database in memory. While the host is down, it is kept as a serialized image of the
/// last commit.
final class SqliteStore implements HostStore {
  /// In-memory databases do not use the page cache, so the minimum is enough.
  private static final int CACHE_KIB = 64;

  /// The placeholder actor ID in templates. Its bytes occur only where the host's actor ID belongs.
  private static final ActorId PLACEHOLDER_ACTOR =
      new ActorId(0x5eed_7e3a_91c4_0b2dL, 0x8f1d_63a9_4c5e_72b7L);

  /// A template with the schema and no rows. Opening it takes 20 % of the time needed to create a
  /// database.
  private static final Template WITHOUT_ROWS = Template.of(schemaOnly());

  /// A template that also has the precreated DDL tables, written by an actor that is not in the
  /// cluster.
  private static final Template WITH_PRECREATED_TABLES = Template.of(withPrecreatedTables());

  /// Triggers that make a host fail to store the clocks of some rows. No schema can do that, but it
  /// is handled like a key that does not fit: local changes are rejected, and remote ones parked.
  private static final List<String> REJECTING =
      List.of(
          "CREATE TEMP TRIGGER IF NOT EXISTS no_insert BEFORE INSERT ON service__vg_clock"
              + " WHEN NEW.id % 3 = 1 BEGIN SELECT RAISE(ABORT, 'poisoned'); END",
          "CREATE TEMP TRIGGER IF NOT EXISTS no_update BEFORE UPDATE ON service__vg_clock"
              + " WHEN NEW.id % 3 = 2 BEGIN SELECT RAISE(ROLLBACK, 'poisoned'); END");

  private static final List<String> ACCEPTING =
      List.of("DROP TRIGGER IF EXISTS no_insert", "DROP TRIGGER IF EXISTS no_update");

  /// The only column that simulations add with a random default.
  static final String RANDOM_COLUMN = "token";

  private final ActorId firstActor;
  private final Template template;
  private final boolean usesClientDdl;
  private final boolean resolvesOrphansEagerly;
  private ReplicaConfig.Location disk;

  /// The image that survives a power failure.
  private ReplicaConfig.Location synced;

  /// The seed for the next start only, if that resumes a copy of a process.
  private @Nullable ActorId resumedSeed;

  private boolean mayLosePower = true;
  private long collectionStep;
  private long collectedBefore;
  private boolean rejects;
  private boolean hasRejected;
  private boolean schemaChanged;
  private boolean hasParked;
  private @Nullable Replica replica;

  /// Retired databases whose local writes have not been replayed yet.
  private final List<ReplicaConfig.Location> retired = new ArrayList<>();

  private final List<Commit> orphanCommits = new ArrayList<>();

  /// Creates the store.
  ///
  /// @param resolvesOrphansEagerly whether to resolve orphaned rows after every batch, which races
  ///     with other nodes resolving the same rows
  SqliteStore(ActorId actor, ClientDdl clientDdl, boolean resolvesOrphansEagerly) {
    this.resolvesOrphansEagerly = resolvesOrphansEagerly;
    this.usesClientDdl = clientDdl != ClientDdl.NONE;
    this.template =
        clientDdl == ClientDdl.PRECREATED_TABLES ? WITH_PRECREATED_TABLES : WITHOUT_ROWS;
    firstActor = actor;
    disk = empty(actor);
    synced = disk;
  }

  private ReplicaConfig.Location empty(ActorId actor) {
    return new ReplicaConfig.Location.Image(template.of(actor));
  }

  /// A database image with a placeholder actor ID.
  ///
  /// @param identities the offsets of the placeholder
  private record Template(byte[] image, List<Integer> identities) {
    static Template of(byte[] image) {
      return new Template(image, offsets(image, PLACEHOLDER_ACTOR.toBytes()));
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
            PLACEHOLDER_ACTOR,
            CACHE_KIB,
            ReplicaConfig.Durability.NORMAL);
    try (Replica replica = Replica.open(config, new HybridClock(() -> 0))) {
      replica.applySchema(Workload.SCHEMA);
      return replica.image();
    }
  }

  private static byte[] withPrecreatedTables() {
    var clock = new HybridClock(() -> 0);
    try (Replica founder = Replica.open(ReplicaConfig.memory(new ActorId(1, 1)), clock);
        Replica replica = Replica.open(ReplicaConfig.image(WITHOUT_ROWS.image()), clock)) {
      founder.setDdlMode(Ddl.CLUSTER);
      replica.setDdlMode(Ddl.CLUSTER);
      founder.transact(
          session -> {
            Workload.PRECREATED_DDL.forEach(session::execute);
            return true;
          });
      var created = new ArrayList<Changeset>();
      founder.readVersion(new DbVersion(1), created::add);
      replica.apply(created);
      return replica.image();
    }
  }

  private static List<Integer> offsets(byte[] image, byte[] pattern) {
    var offsets = new ArrayList<Integer>();
    for (int at = 0; at + pattern.length <= image.length; at++) {
      if (Arrays.equals(image, at, at + pattern.length, pattern, 0, pattern.length)) {
        offsets.add(at);
      }
    }
    return offsets;
  }

  @Override
  public void open(HybridClock clock) {
    // The ID is not used as an actor. It seeds the epoch, which must differ between hosts.
    ActorId seed = Objects.requireNonNullElse(resumedSeed, firstActor);
    resumedSeed = null;
    replica =
        Replica.open(
            new ReplicaConfig(disk, seed, CACHE_KIB, ReplicaConfig.Durability.NORMAL), clock);
    if (usesClientDdl) {
      replica.setDdlMode(Ddl.CLUSTER);
    }
    disk = mayLosePower ? disk : new ReplicaConfig.Location.Memory(); // a crash saves a new image
    synced = disk;
    if (hasRejected || schemaChanged) {
      updateSchema();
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

  @Override
  public void syncDisk() {
    synced = mayLosePower ? image() : synced;
  }

  /// Makes this store cheaper: it does not support [#losePower], and collects tombstones about twice a day.
  SqliteStore forLongRuns() {
    mayLosePower = false;
    collectionStep = Duration.ofHours(10).toSeconds();
    return this;
  }

  /// Returns the size of the pages in use.
  long usedBytes() {
    Connection connection = replica().connection();
    return (connection.query("PRAGMA page_count").number()
            - connection.query("PRAGMA freelist_count").number())
        * connection.query("PRAGMA page_size").number();
  }

  @Override
  public Image copyDisk() {
    return new Image(replica == null ? disk : image(), schemaChanged);
  }

  @Override
  public void replaceDisk(Image image) {
    disk = image.database();
    schemaChanged |= image.schemaChanged();
    hasRejected = true; // the image may contain parked versions
  }

  @Override
  public void shareSeedWith(HostStore original) {
    resumedSeed = ((SqliteStore) original).firstActor;
  }

  @Override
  public void assignNewActor(ActorId newActor, long lastPreviousVersion) {
    byte[] bytes = ((ReplicaConfig.Location.Image) disk).bytes();
    disk =
        new ReplicaConfig.Location.Image(
            Replica.assignNewActor(bytes, newActor, lastPreviousVersion));
  }

  private ReplicaConfig.Location image() {
    return new ReplicaConfig.Location.Image(replica().image());
  }

  @Override
  public void rejectChanges(boolean rejecting) {
    rejects = rejecting;
    hasRejected = true;
    if (replica != null) {
      updateSchema();
    }
  }

  @Override
  public void changeSchema() {
    schemaChanged = true;
    if (replica != null) {
      updateSchema();
    }
  }

  @Override
  public @Nullable Commit loadSchemaFiles(List<String> tables) {
    List<String> files = Stream.concat(Workload.SCHEMA.stream(), tables.stream()).toList();
    Commit commit = replica().applySchema(files).commit();
    syncDisk();
    return commit;
  }

  @Override
  public boolean isComparable(boolean changedSomewhere) {
    // With client DDL, rows can arrive before their table.
    return !rejects && !usesClientDdl && schemaChanged == changedSomewhere;
  }

  /// Brings the triggers and the schema into the requested state, which retries previously rejected
  /// changes. A schema change waits until rejection is off, because its new columns could restore
  /// values that the triggers reject.
  private void updateSchema() {
    (rejects ? REJECTING : ACCEPTING).forEach(replica().connection()::exec);
    if (rejects) {
      return;
    }
    SchemaResult result =
        replica().applySchema(schemaChanged ? Workload.MIGRATED_SCHEMA : Workload.SCHEMA);
    LazyAssert.check(result.commit() == null, () -> "applying a schema unexpectedly wrote rows");
  }

  @Override
  public @Nullable Commit transact(List<Workload.Sql> statements) {
    try {
      Commit commit =
          replica()
              .transact(
                  session -> {
                    SqlAccess.run(session, statements);
                    return true;
                  })
              .commit();
      syncDisk();
      return commit;
    } catch (SqliteException e) {
      if (rejects || usesClientDdl && !e.isFatal()) {
        return null; // the table was dropped or already exists
      }
      throw e;
    }
  }

  @Override
  public EpochState loadEpochs() {
    return replica().loadEpochs();
  }

  @Override
  public SortedMap<ActorId, ActorVersions> apply(List<Changeset> batch, List<Epoch> epochs) {
    RemoteResult result = replica().apply(batch, epochs);
    hasParked = result.hasParked();
    Commit schemaCommit = result.schema() == null ? null : result.schema().commit();
    LazyAssert.check(
        schemaCommit == null || writesOnlyRandomDefaults(schemaCommit),
        () -> "applying the replicated schema unexpectedly wrote rows");
    Commit eagerCommit = resolvesOrphansEagerly ? replica().resolveOrphans(Duration.ZERO) : null;
    Stream.of(schemaCommit, result.orphanCommit(), eagerCommit)
        .filter(Objects::nonNull)
        .forEach(
            commit -> {
              orphanCommits.add(commit);
              syncDisk();
            });
    return result.updatedVersions();
  }

  private boolean writesOnlyRandomDefaults(Commit commit) {
    return read(commit.version()).stream()
        .flatMap(chunk -> chunk.changes().stream())
        .allMatch(change -> change.column().equals(RANDOM_COLUMN));
  }

  @Override
  public List<Commit> takeOrphanCommits() {
    List<Commit> taken = List.copyOf(orphanCommits);
    orphanCommits.clear();
    return taken;
  }

  @Override
  public @Nullable Commit resolveOrphans(Duration gracePeriod) {
    Commit commit = replica().resolveOrphans(gracePeriod);
    if (commit != null) {
      syncDisk();
    }
    return commit;
  }

  @Override
  public boolean hasParked() {
    return hasParked;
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
  public long collectTombstones(long before) {
    if (Math.abs(before - collectedBefore) >= collectionStep) {
      collectedBefore = before;
      replica().reap(_ -> new Reaper.Rule(before, null));
      replica().pruneLog();
    }
    return replica().initialCausalLength();
  }

  @Override
  public List<Commit> raiseInitialCausalLength(long from) {
    replica().raiseInitialCausalLength(from);
    return replica().upgradeLocalRows();
  }

  @Override
  public void restartAsNewActor(ActorId newActor, TombstoneGcState gcState) {
    retired.add(disk);
    try (Replica created =
        Replica.open(
            new ReplicaConfig(empty(newActor), null, CACHE_KIB, ReplicaConfig.Durability.NORMAL),
            new HybridClock(() -> 0))) {
      created.saveGcState(gcState);
      disk = new ReplicaConfig.Location.Image(created.image());
    }
    synced = disk;
  }

  @Override
  public List<Commit> replayLocalWrites() {
    var commits = new ArrayList<Commit>();
    for (ReplicaConfig.Location location : retired) {
      try (Replica old =
          Replica.open(
              new ReplicaConfig(location, null, CACHE_KIB, ReplicaConfig.Durability.NORMAL),
              new HybridClock(() -> 0))) {
        LocalWriteReplayer.replay(
            old,
            replica().versionVector(),
            work -> {
              @Nullable Commit commit = replica().transact(work).commit();
              if (commit != null) {
                commits.add(commit);
              }
            });
      }
    }
    retired.clear();
    syncDisk();
    return commits;
  }

  @Override
  public SortedMap<RowKey, SortedMap<String, SqlValue>> rows() {
    return SqlAccess.rows(replica(), schemaChanged);
  }

  @Override
  public List<List<@Nullable String>> query(String sql) {
    return SqlAccess.query(replica(), sql);
  }

  @Override
  public ContentDigest digest() {
    return replica().digest();
  }

  @Override
  public VerifyResponse verify(VerifyRequest request) {
    return replica()
        .verify(
            request, _ -> LazyAssert.check(false, () -> "a repair unexpectedly wrote a version"));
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
