package dev.verdigris.importer;

import dev.verdigris.crdt.Stamp;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.RangeSet;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Derives a version vector from Corrosion's bookkeeping.
///
/// A head is the highest version recorded as seen. Versions recorded as missing become gaps, as do
/// partially received ones until [PartialVersions] imports them. A version above the recorded head
/// counts as applied if a clock refers to it, since versions are merged atomically, and is
/// otherwise a gap. The result therefore never claims a version that is not stored.
final class SourceVersionVector {
  private final Source source;
  private final Map<Long, ActorId> sites;
  private final @Nullable ActorId owner;
  private final SortedMap<ActorId, ActorState> byActor = new TreeMap<>();

  private static final class ActorState {
    long head;
    RangeSet gaps = RangeSet.EMPTY;
  }

  private SourceVersionVector(Source source, Map<Long, ActorId> sites, @Nullable ActorId owner) {
    this.source = source;
    this.sites = sites;
    this.owner = owner;
  }

  static SourceVersionVector read(
      Source source,
      Map<Long, ActorId> sites,
      @Nullable ActorId owner,
      List<String> clockTables,
      List<String> notes) {
    var versionVector = new SourceVersionVector(source, sites, owner);
    sites.values().forEach(versionVector::stateOf);
    if (source.isLegacy()) {
      notes.add(
          "the database is from Corrosion 0.x, so all rows and deletions become changes of this"
              + " node, and are sent to its peers once");
      return versionVector;
    }
    versionVector.readHeads(notes);
    versionVector.readClockVersions(clockTables);
    versionVector.readGaps();
    versionVector.readPartials();
    versionVector.fixTrailingGaps();
    return versionVector;
  }

  private void readHeads(List<String> notes) {
    if (!source.hasTable("crsql_db_versions")) {
      notes.add(
          "the table crsql_db_versions is missing; versions that no clock refers to will be"
              + " requested again");
      return;
    }
    forEach(
        "SELECT site_id, db_version FROM crsql_db_versions",
        (actor, row) -> stateOf(actor).head = Math.max(stateOf(actor).head, row.columnLong(1)));
  }

  /// Raises the heads to the versions found in clocks, and records the versions in between as gaps.
  private void readClockVersions(List<String> clockTables) {
    if (clockTables.isEmpty()) {
      return;
    }
    String all =
        clockTables.stream()
            .map(table -> "SELECT DISTINCT site_id, db_version FROM " + Source.quoted(table))
            .collect(Collectors.joining(" UNION "));
    try (Statement rows = source.connection().prepare(all + " ORDER BY 1, 2")) {
      while (rows.step()) {
        ActorId actor = sites.get(rows.columnLong(0));
        long version = rows.columnLong(1);
        if (actor == null || version <= stateOf(actor).head || version == Long.MAX_VALUE) {
          continue;
        }
        ActorState state = stateOf(actor);
        if (version > state.head + 1 && !actor.equals(owner)) {
          state.gaps = state.gaps.plus(state.head + 1, version - 1);
        }
        state.head = version;
      }
    }
  }

  private void readGaps() {
    if (!source.hasTable("__corro_bookkeeping_gaps")) {
      return;
    }
    forEach(
        "SELECT actor_id, start, \"end\" FROM __corro_bookkeeping_gaps",
        (actor, row) -> addGap(actor, row.columnLong(1), row.columnLong(2)));
  }

  private void readPartials() {
    if (!source.hasTable("__corro_seq_bookkeeping")) {
      return;
    }
    forEach(
        "SELECT DISTINCT site_id, db_version FROM __corro_seq_bookkeeping",
        (actor, row) -> addGap(actor, row.columnLong(1), row.columnLong(1)));
  }

  private void addGap(ActorId actor, long first, long last) {
    if (first >= 1 && first <= last && last < Long.MAX_VALUE) {
      ActorState state = stateOf(actor);
      state.head = Math.max(state.head, last);
      state.gaps = state.gaps.plus(first, last);
    }
  }

  /// A head must be an applied version, so a trailing gap is dropped. The local head must not
  /// decrease, or version numbers known to peers would be reused, so it advances to an empty
  /// version instead.
  private void fixTrailingGaps() {
    byActor.forEach((actor, state) -> {
      List<RangeSet.Range> gaps = state.gaps.ranges();
      if (gaps.isEmpty() || gaps.getLast().last() < state.head) {
        return;
      }
      if (actor.equals(owner)) {
        state.head = gaps.getLast().last() + 1;
      } else {
        state.head = gaps.getLast().first() - 1;
        state.gaps = state.gaps.minus(gaps.getLast().first(), gaps.getLast().last());
      }
    });
  }

  private void forEach(String sql, BiConsumer<ActorId, Statement> each) {
    try (Statement rows = source.connection().prepare(sql)) {
      while (rows.step()) {
        byte[] id = Objects.requireNonNullElse(rows.columnBlob(0), new byte[0]);
        if (id.length == ActorId.BYTES) {
          each.accept(ActorId.ofBytes(id), rows);
        }
      }
    }
  }

  private ActorState stateOf(ActorId actor) {
    return byActor.computeIfAbsent(actor, _ -> new ActorState());
  }

  List<ActorId> actors() {
    return new ArrayList<>(byActor.keySet());
  }

  DbVersion head(ActorId actor) {
    return new DbVersion(stateOf(actor).head);
  }

  RangeSet gaps(ActorId actor) {
    return stateOf(actor).gaps;
  }

  /// Returns the number of versions in gaps.
  long missingCount() {
    return byActor.values().stream().mapToLong(state -> state.gaps.count()).sum();
  }

  /// Returns the stamp of a write, or null if its actor is unknown or its version was not applied.
  @Nullable Stamp stamp(long ordinal, long version) {
    ActorId actor = sites.get(ordinal);
    if (actor == null) {
      return null;
    }
    ActorState state = stateOf(actor);
    boolean isApplied = version >= 1 && version <= state.head && !state.gaps.contains(version);
    return isApplied ? new Stamp(actor, new DbVersion(version)) : null;
  }
}
