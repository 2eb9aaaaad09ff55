package dev.verdigris.statemachine;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Samples;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SeqRange;
import dev.verdigris.model.Timestamp;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Need;
import dev.verdigris.versionvector.ApplyDecision;
import dev.verdigris.versionvector.VersionVector;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// A fake store that keeps versions as they arrive, which is enough to check convergence. It
/// survives a restart of its node.
final class LogStore {
  static final int CHUNK_ROWS = 10;

  private record Key(ActorId actor, DbVersion version) implements Comparable<Key> {
    @Override
    public int compareTo(Key other) {
      int byActor = actor.compareTo(other.actor);
      return byActor != 0 ? byActor : version.compareTo(other.version);
    }
  }

  /// The rows of one version, either merged or buffered.
  private record Rows(TreeMap<Seq, Change> rows, Seq lastSeq, Timestamp timestamp) {}

  private final ActorId self;
  private final Set<ActorId> cleared = new HashSet<>();
  private final VersionVector versionVector = new VersionVector(new TreeMap<>());
  private final TreeMap<Key, Rows> merged = new TreeMap<>();
  private final TreeMap<Key, Rows> buffered = new TreeMap<>();

  LogStore(ActorId self) {
    this.self = self;
  }

  SortedMap<ActorId, ActorVersions> versions() {
    return versionVector.snapshot();
  }

  /// Adds actors whose versions have all been overwritten.
  void addCleared(SortedMap<ActorId, ActorVersions> actors) {
    actors.forEach((actor, versions) ->
        apply(List.of(new Changeset.Cleared(actor, VersionRange.of(1, versions.head().value())))));
  }

  ActorVersions localVersions() {
    return versionVector.get(self);
  }

  List<Changeset.Full> commit(int rowCount) {
    return commit(rowCount, new Timestamp(1));
  }

  /// Commits a local transaction with `rowCount` rows and returns its chunks.
  List<Changeset.Full> commit(int rowCount, Timestamp at) {
    var pending = versionVector.beginTransaction();
    DbVersion version = localVersions().head().next();
    Changeset.Full rows = Samples.chunk(self, version.value(), 0, rowCount - 1, rowCount - 1);
    merge(new Changeset.Full(self, version, rows.changes(), rows.seqs(), rows.lastSeq(), at));
    pending.recordLocalCommit(self, version);
    versionVector.publish(pending);
    return chunks(version);
  }

  /// Returns the chunks of a local version.
  List<Changeset.Full> chunks(DbVersion own) {
    Rows rows = Objects.requireNonNull(merged.get(new Key(self, own)));
    return chunks(merged, own, RangeSet.of(0, rows.lastSeq().value()), self);
  }

  SortedMap<ActorId, ActorVersions> apply(List<Changeset> batch) {
    var pending = versionVector.beginTransaction();
    for (Changeset changeset : batch) {
      switch (pending.decide(changeset)) {
        case ApplyDecision.AlreadyStored _ -> {}
        case ApplyDecision.Merge merge -> {
          merge(merge.changeset());
          pending.recordStored(merge);
        }
        case ApplyDecision.Buffer buffer -> {
          put(buffered, buffer.chunk());
          pending.recordStored(buffer);
        }
        case ApplyDecision.Complete complete -> {
          put(buffered, complete.lastChunk());
          Key key = key(complete.lastChunk());
          Rows whole = Objects.requireNonNull(buffered.remove(key));
          merged.put(key, whole);
          pending.recordStored(complete);
        }
        case ApplyDecision.Clear clear -> {
          cleared.add(clear.actor());
          pending.recordStored(clear);
        }
      }
    }
    return versionVector.publish(pending);
  }

  private void merge(Changeset.Full whole) {
    buffered.remove(key(whole));
    put(merged, whole);
  }

  private static void put(Map<Key, Rows> target, Changeset.Full chunk) {
    Rows rows =
        target.computeIfAbsent(
            key(chunk), _ -> new Rows(new TreeMap<>(), chunk.lastSeq(), chunk.timestamp()));
    chunk.changes().forEach(change -> rows.rows().put(change.seq(), change));
  }

  private static Key key(Changeset.Full full) {
    return new Key(full.actor(), full.version());
  }

  List<Changeset> read(List<Need> needs) {
    var changesets = new ArrayList<Changeset>();
    for (Need need : needs) {
      switch (need) {
        case Need.Whole(var actor, var versions) when cleared.contains(actor) ->
            changesets.add(new Changeset.Cleared(actor, versions));
        case Need.Whole(var actor, var versions) -> {
          for (long v = versions.first().value(); v <= versions.last().value(); v++) {
            var version = new DbVersion(v);
            Rows rows = Objects.requireNonNull(merged.get(new Key(actor, version)));
            changesets.addAll(
                chunks(merged, version, RangeSet.of(SeqRange.upTo(rows.lastSeq())), actor));
          }
        }
        case Need.Part(var actor, var version, var seqs) ->
            changesets.addAll(
                chunks(
                    merged.containsKey(new Key(actor, version)) ? merged : buffered,
                    version,
                    seqs,
                    actor));
      }
    }
    return changesets;
  }

  private static List<Changeset.Full> chunks(
      Map<Key, Rows> from, DbVersion version, RangeSet seqs, ActorId actor) {
    Rows rows = Objects.requireNonNull(from.get(new Key(actor, version)));
    var chunks = new ArrayList<Changeset.Full>();
    for (RangeSet.Range range : seqs.ranges()) {
      for (long first = range.first(); first <= range.last(); first += CHUNK_ROWS) {
        var covered = SeqRange.of(first, Math.min(range.last(), first + CHUNK_ROWS - 1));
        chunks.add(
            new Changeset.Full(
                actor,
                version,
                List.copyOf(
                    rows.rows().subMap(covered.first(), true, covered.last(), true).values()),
                covered,
                rows.lastSeq(),
                rows.timestamp()));
      }
    }
    return chunks;
  }

  /// Returns a summary of all merged rows, for comparing stores.
  String content() {
    var text = new StringBuilder();
    merged.forEach((key, rows) -> text.append(key).append(rows.rows().size()).append('\n'));
    return text.toString();
  }

  /// Checks the central invariant: every version that the version vector claims is stored.
  boolean storesAllClaimedVersions() {
    return versionVector.snapshot().entrySet().stream()
        .allMatch(entry ->
            entry.getValue().completeVersions().ranges().stream()
                .allMatch(range -> {
                  for (long version = range.first(); version <= range.last(); version++) {
                    Rows rows = merged.get(new Key(entry.getKey(), new DbVersion(version)));
                    if (rows == null || rows.rows().size() != rows.lastSeq().value() + 1) {
                      return false;
                    }
                  }
                  return true;
                }));
  }
}
