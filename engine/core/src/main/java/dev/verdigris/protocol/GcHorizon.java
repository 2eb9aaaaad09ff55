package dev.verdigris.protocol;

import dev.verdigris.model.ActorGroup;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorRecords;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.RangeSet;
import java.util.Collections;
import java.util.Iterator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// For each actor, the last version whose tombstones a node may have collected. The node may send
/// such a version without its deletions, and has itself removed the rows that they deleted. A
/// horizon only grows. Immutable.
public final class GcHorizon {
  public static final GcHorizon EMPTY = new GcHorizon(ActorRecords.EMPTY);

  /// Only the heads are used. Packed records keep an old cluster's many actors cheap.
  private final ActorRecords records;

  public record Entry(ActorId actor, long version) {}

  private GcHorizon(ActorRecords records) {
    this.records = records;
  }

  public boolean isEmpty() {
    return records.size() == 0;
  }

  public int size() {
    return records.size();
  }

  /// Returns 0 if no tombstone of the actor was collected.
  public long versionOf(ActorId actor) {
    return records.versionsOf(actor).head().value();
  }

  /// Returns the entries in the order of their actors.
  public Stream<Entry> entries() {
    return entries(ActorGroup.ALL);
  }

  public Stream<Entry> entries(ActorGroup group) {
    return records.stream(group)
        .map(each -> new Entry(each.actor(), each.versions().head().value()));
  }

  /// Returns a horizon that covers this one and a version.
  public GcHorizon with(ActorId actor, long version) {
    if (version <= versionOf(actor)) {
      return this;
    }
    var upTo =
        new ActorVersions(new DbVersion(version), RangeSet.EMPTY, Collections.emptyNavigableMap());
    return new GcHorizon(records.withVersions(actor, upTo));
  }

  /// Returns a horizon that covers this one and some entries.
  public GcHorizon withAll(Stream<Entry> entries) {
    GcHorizon horizon = this;
    for (Iterator<Entry> iterator = entries.iterator(); iterator.hasNext(); ) {
      Entry entry = iterator.next();
      horizon = horizon.with(entry.actor(), entry.version());
    }
    return horizon;
  }

  /// Returns the versions that an entry covers and this horizon does not.
  public RangeSet uncovered(Entry entry) {
    long own = versionOf(entry.actor());
    return own < entry.version() ? RangeSet.of(own + 1, entry.version()) : RangeSet.EMPTY;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return this == other || other instanceof GcHorizon horizon && records.equals(horizon.records);
  }

  @Override
  public int hashCode() {
    return records.hashCode();
  }

  @Override
  public String toString() {
    return entries().toList().toString();
  }
}
