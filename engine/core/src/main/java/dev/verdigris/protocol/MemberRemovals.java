package dev.verdigris.protocol;

import static dev.verdigris.hash.SplitMix64.mix;

import dev.verdigris.model.ActorId;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The members that an operator has declared permanently gone. Each entry is a last-writer-wins
/// register, so copies converge in whatever order they are merged.
public record MemberRemovals(SortedMap<ActorId, Entry> entries) {
  /// The most entries. Beyond it, the oldest are dropped, which only means that a node that has
  /// never received them keeps waiting for those members.
  public static final int ENTRIES_MAX = 4_096;

  public static final MemberRemovals NONE = new MemberRemovals(Collections.emptySortedMap());

  /// @param at when the entry was written, in seconds since 1970
  /// @param isRemoved false if the member has returned since its removal
  public record Entry(long at, boolean isRemoved) {
    /// A return wins a tie, because waiting for a member is always safe.
    private Entry later(Entry other) {
      return other.at > at || other.at == at && !other.isRemoved ? other : this;
    }
  }

  public MemberRemovals {
    var kept = new TreeMap<>(entries);
    entries.entrySet().stream()
        .sorted(Comparator.comparingLong(entry -> entry.getValue().at()))
        .limit(Math.max(0, entries.size() - ENTRIES_MAX))
        .map(Map.Entry::getKey)
        .forEach(kept::remove);
    entries = Collections.unmodifiableSortedMap(kept);
  }

  public boolean isRemoved(ActorId actor) {
    Entry entry = entries.get(actor);
    return entry != null && entry.isRemoved();
  }

  /// Returns these removals with an entry that supersedes the current one for `actor`.
  ///
  /// @param now seconds since 1970
  public MemberRemovals with(ActorId actor, boolean isRemoved, long now) {
    var changed = new TreeMap<>(entries);
    Entry previous = entries.get(actor);
    changed.put(
        actor, new Entry(previous == null ? now : Math.max(now, previous.at() + 1), isRemoved));
    return new MemberRemovals(changed);
  }

  public MemberRemovals merge(MemberRemovals other) {
    var merged = new TreeMap<>(entries);
    other.entries.forEach((actor, entry) -> merged.merge(actor, entry, Entry::later));
    return new MemberRemovals(merged);
  }

  /// Returns a hash that nodes compare, so it must never change.
  public long digest() {
    long digest = 0;
    for (Map.Entry<ActorId, Entry> each : entries.entrySet()) {
      digest = mix(mix(digest, each.getKey().high()), each.getKey().low());
      digest = mix(digest, 2 * each.getValue().at() + (each.getValue().isRemoved() ? 1 : 0));
    }
    return digest;
  }
}
