package dev.verdigris.sim;

import dev.verdigris.crr.reap.Reaper;
import dev.verdigris.crr.types.ChunkSink;
import dev.verdigris.deletion.LocalRows;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.ProvisionalState;
import dev.verdigris.model.RangeSet;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.EpochState;
import dev.verdigris.protocol.GcHorizon;
import dev.verdigris.protocol.Need;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.protocol.TombstoneGcState;
import dev.verdigris.schema.Ddl;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.BroadcastRead;
import dev.verdigris.store.Commit;
import dev.verdigris.store.ContentDigest;
import dev.verdigris.store.RemoteResult;
import dev.verdigris.store.ReplicaConfig;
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
class SqliteStore implements HostStore {
  /// In-memory databases do not use the page cache, so the minimum is enough.
  private static final int CACHE_KIB = 64;

  private static final long EXPIRY_INTERVAL_SECONDS = Duration.ofHours(1).toSeconds();

  /// The placeholder actor ID in templates. Its bytes occur only where the host's actor ID belongs.
  private static final ActorId PLACEHOLDER_ACTOR =
      new ActorId(0x5eed_7e3a_91c4_0b2dL, 0x8f1d_63a9_4c5e_72b7L);

  /// A template with the schema and no rows. Opening it takes 20 % of the time needed to create a
  /// database.
  static final Template WITHOUT_ROWS = Template.of(schemaOnly());

  final ActorId firstActor;
  private final Template template;
  final boolean usesClientDdl;
  private ReplicaConfig.Location disk;

  private long collectionStep;
  private long collectedBefore;
  private long lastExpiry;
  private boolean hasParked;
  private @Nullable Replica replica;

  private final List<Commit> orphanCommits = new ArrayList<>();

  SqliteStore(ActorId actor, ClientDdl clientDdl) {
    this(actor, clientDdl, WITHOUT_ROWS);
  }

  SqliteStore(ActorId actor, ClientDdl clientDdl, Template template) {
    this.template = template;
    usesClientDdl = clientDdl != ClientDdl.NONE;
    firstActor = actor;
    disk = empty(actor);
  }

  private ReplicaConfig.Location empty(ActorId actor) {
    return new ReplicaConfig.Location.Image(template.of(actor));
  }

  /// A database image with a placeholder actor ID.
  ///
  /// @param identities the offsets of the placeholder
  record Template(byte[] image, List<Integer> identities) {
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
    open(clock, firstActor);
  }

  /// @param seed is not used as an actor. It seeds the epoch, which must differ between hosts
  void open(HybridClock clock, ActorId seed) {
    replica =
        Replica.open(
            new ReplicaConfig(disk, seed, CACHE_KIB, ReplicaConfig.Durability.NORMAL), clock);
    if (usesClientDdl) {
      replica.setDdlMode(Ddl.CLUSTER);
    }
    disk = new ReplicaConfig.Location.Memory(); // a crash saves a new image
  }

  @Override
  public void crash() {
    disk = image();
    close();
  }

  /// Makes this store cheaper: it collects tombstones about twice a day.
  SqliteStore forLongRuns() {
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
    return new Image(replica == null ? disk : image(), false);
  }

  @Override
  public void replaceDisk(Image image) {
    disk = image.database();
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
  public @Nullable Commit transact(List<Workload.Sql> statements) {
    try {
      Commit commit =
          replica()
              .transact(session -> {
                SqlAccess.run(session, statements);
                return true;
              })
              .commit();
      syncDisk();
      return commit;
    } catch (SqliteException e) {
      if (usesClientDdl && !e.isFatal()) {
        return null; // the table was dropped or already exists
      }
      throw e;
    }
  }

  @Override
  public boolean overwritesCells() {
    return true;
  }

  @Override
  public ProvisionalState loadProvisionalVersions() {
    return replica().loadProvisionalVersions();
  }

  @Override
  public EpochState loadEpochs() {
    return replica().loadEpochs();
  }

  @Override
  public List<Long> missingMarkers(ActorId actor, RangeSet contested) {
    return replica().missingMarkers(actor, contested);
  }

  @Override
  public SortedMap<ActorId, ActorVersions> apply(Effect.Apply effect) {
    return record(replica().apply(effect));
  }

  /// Keeps the local commits that a merge has caused, and returns the entries that it has changed.
  SortedMap<ActorId, ActorVersions> record(RemoteResult result) {
    RuntimeException schemaFailure = replica().schemaFailure();
    if (schemaFailure != null) {
      throw schemaFailure; // A node only logs it.
    }
    hasParked = result.hasParked();
    Commit schemaCommit = result.schema() == null ? null : result.schema().commit();
    Stream.of(schemaCommit, result.orphanCommit())
        .filter(Objects::nonNull)
        .forEach(this::addOrphanCommit);
    return result.updatedVersions();
  }

  void addOrphanCommit(Commit commit) {
    orphanCommits.add(commit);
    syncDisk();
  }

  @Override
  public List<Commit> takeOrphanCommits() {
    List<Commit> taken = List.copyOf(orphanCommits);
    orphanCommits.clear();
    return taken;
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
  public GcHorizon collectTombstones(long before) {
    if (Math.abs(before - collectedBefore) >= collectionStep) {
      collectedBefore = before;
      reap(_ -> new Reaper.Rule(before, null));
      replica().pruneLog();
    }
    return replica().loadGcState().horizon();
  }

  @Override
  public void expireDiscardedWrites(long now) {
    if (Math.abs(now - lastExpiry) >= EXPIRY_INTERVAL_SECONDS) {
      lastExpiry = now;
      replica().expireDiscardedWrites(now);
    }
  }

  void reap(Reaper.Rules rules) {
    replica().reap(rules);
  }

  @Override
  public LocalRows localRows() {
    return replica().localRows(this::record);
  }

  @Override
  public VerifyResponse verify(VerifyRequest request) {
    return replica().verify(request, this::addOrphanCommit);
  }

  @Override
  public List<List<@Nullable String>> query(String sql) {
    return SqlAccess.query(replica(), sql);
  }

  @Override
  public ContentDigest digest() {
    return replica().digest();
  }

  Replica replica() {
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
