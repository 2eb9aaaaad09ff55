package dev.verdigris.sim;

import dev.verdigris.crr.types.ChunkSink;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.PartialVersion;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.SeqRange;
import dev.verdigris.model.Timestamp;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Need;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.protocol.SyncState;
import dev.verdigris.store.Commit;
import dev.verdigris.store.ContentDigest;
import dev.verdigris.time.HybridClock;
import dev.verdigris.versionvector.ApplyDecision;
import dev.verdigris.versionvector.PendingVersionVector;
import dev.verdigris.versionvector.VersionVector;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A store with a version vector but no rows. It applies the production rules to decide which
/// versions it has.
///
/// All hosts share changesets and gap-free version vector entries through the [TransactionArchive].
/// Each statement of a transaction counts as one row.
final class ModelStore implements HostStore {
  private final ActorId actor;
  private final TransactionArchive archive;

  /// A hash map because every delivery looks it up. It is iterated only through a sorted copy, for
  /// determinism.
  private final HashMap<ActorId, ActorVersions> versionVector = new HashMap<>();

  private List<PersistedMember> savedMembers;
  private @Nullable HybridClock clock;

  /// Creates the store.
  ///
  /// @param savedMembers the members known before the first process starts
  ModelStore(ActorId actor, TransactionArchive archive, List<PersistedMember> savedMembers) {
    this.actor = actor;
    this.archive = archive;
    this.savedMembers = savedMembers;
  }

  /// Preloads the versions of an actor.
  void preload(ActorId actorId, ActorVersions actorVersions) {
    versionVector.put(actorId, actorVersions);
  }

  @Override
  public void open(HybridClock processClock) {
    clock = processClock;
  }

  @Override
  public void crash() {
    close();
  }

  @Override
  public Commit transact(List<Workload.Sql> statements) {
    if (clock == null) {
      throw new IllegalStateException("the node is down");
    }
    DbVersion version = get(actor).head().next();
    Timestamp now = clock.now();
    List<Changeset.Full> chunks = archive.commit(actor, version, statements.size(), now);
    ActorVersions actorVersions = archive.complete(version);
    versionVector.put(actor, actorVersions);
    return new Commit(actorVersions, version, chunks.getLast().lastSeq(), now, null);
  }

  private ActorVersions get(ActorId actorId) {
    return versionVector.getOrDefault(actorId, ActorVersions.EMPTY);
  }

  @Override
  public SortedMap<ActorId, ActorVersions> apply(Effect.Apply effect) {
    List<Changeset> batch = effect.batch();
    var updated = new TreeMap<ActorId, ActorVersions>();
    for (Changeset changeset : batch) {
      ActorVersions before = get(changeset.actor());
      ActorVersions after = with(before, changeset);
      if (!after.equals(before)) {
        versionVector.put(changeset.actor(), after);
        updated.put(changeset.actor(), after);
      }
    }
    return updated;
  }

  private ActorVersions with(ActorVersions before, Changeset changeset) {
    boolean next =
        changeset instanceof Changeset.Full full
            && full.coversWholeTransaction()
            && before.isComplete()
            && full.version().value() == before.head().value() + 1;
    ActorVersions after =
        next ? archive.complete(before.head().next()) : applyTo(before, changeset);
    return after.isComplete() ? archive.complete(after.head()) : after;
  }

  private static ActorVersions applyTo(ActorVersions before, Changeset changeset) {
    var actorVersions =
        new VersionVector(new TreeMap<>(Collections.singletonMap(changeset.actor(), before)));
    PendingVersionVector pendingVersionVector = actorVersions.beginTransaction();
    if (pendingVersionVector.decide(changeset) instanceof ApplyDecision.ToStore decision) {
      pendingVersionVector.recordStored(decision);
    }
    return pendingVersionVector.get(changeset.actor());
  }

  @Override
  public SortedMap<ActorId, ActorVersions> versionVector() {
    return new TreeMap<>(versionVector);
  }

  @Override
  public List<Changeset.Full> read(DbVersion own) {
    return archive.read(actor, own.value());
  }

  @Override
  public void read(Need need, ChunkSink sink) {
    ActorVersions actorVersions = get(need.actor());
    switch (need) {
      case Need.Whole(var actorId, VersionRange versions) -> {
        long last = Math.min(versions.last().value(), actorVersions.head().value());
        for (long version = versions.first().value(); version <= last; version++) {
          if (actorVersions.contains(new DbVersion(version))) {
            archive.read(actorId, version).forEach(sink::accept);
          }
        }
      }
      case Need.Part(var actorId, var version, var seqs) -> {
        if (!version.isAfter(actorVersions.head())
            && !actorVersions.gaps().contains(version.value())) {
          PartialVersion partial = actorVersions.partials().get(version);
          for (Changeset.Full chunk : archive.read(actorId, version.value())) {
            if (isRequested(seqs, chunk.seqs())
                && (partial == null || covers(partial.received(), chunk.seqs()))) {
              sink.accept(chunk);
            }
          }
        }
      }
    }
  }

  private static boolean isRequested(RangeSet seqs, SeqRange chunk) {
    return seqs.intersects(chunk.first().value(), chunk.last().value());
  }

  private static boolean covers(RangeSet received, SeqRange chunk) {
    return received.containsAll(chunk.first().value(), chunk.last().value());
  }

  @Override
  public void saveMembers(List<PersistedMember> members) {
    savedMembers = members;
  }

  @Override
  public List<PersistedMember> loadMembers() {
    return savedMembers;
  }

  @Override
  public List<List<@Nullable String>> query(String sql) {
    throw new UnsupportedOperationException("this store has no rows");
  }

  /// Returns a digest of the version vector, because there are no rows.
  @Override
  public ContentDigest digest() {
    return new ContentDigest(versionVector.size(), new SyncState(versionVector()).digest(), 0, 0);
  }

  @Override
  public void close() {
    clock = null;
  }
}
