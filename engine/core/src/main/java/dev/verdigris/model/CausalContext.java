package dev.verdigris.model;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The writes that a transaction replaced, directly or through earlier transactions. A write that
/// the transaction overrides in a merge, and that its context does not cover, was concurrent with
/// it. See `docs/design/crdt-engine.md#discarded-writes`.
///
/// @param floor writes up to this time may have been replaced although no entry covers them; zero
///     if the entries are complete
/// @param entries the latest replaced write of each other actor
public record CausalContext(Timestamp floor, List<Entry> entries) {
  /// Beyond this many actors, the oldest entries give way to the floor.
  public static final int ENTRIES_MAX = 16;

  public static final CausalContext EMPTY = new CausalContext(Timestamp.ZERO, List.of());

  /// Covers the versions of one actor up to `version`, which committed at `time`.
  ///
  /// @param actor see [CausalContext#tagOf]
  public record Entry(int actor, long version, Timestamp time) {}

  public CausalContext {
    entries = List.copyOf(entries);
    if (entries.size() > ENTRIES_MAX) {
      throw new IllegalArgumentException(
          "a causal context has too many entries: " + entries.size());
    }
  }

  /// Shortens an actor ID. A collision affects only which of their writes are listed as discarded.
  public static int tagOf(ActorId actor) {
    return Long.hashCode(actor.high() ^ actor.low());
  }

  /// Returns the highest version of an actor that the entries cover, or 0.
  public long versionOf(ActorId actor) {
    int tag = tagOf(actor);
    for (Entry entry : entries) {
      if (entry.actor() == tag) {
        return entry.version();
      }
    }
    return 0;
  }

  /// Returns whether a write that no entry covers may have been replaced nevertheless. A version
  /// that is reissued after a fork gets another actor, but keeps its time.
  public boolean mayCover(Timestamp written) {
    return !written.isAfter(floor)
        || entries.stream().anyMatch(entry -> entry.time().equals(written));
  }

  /// Collects the context of one transaction. Not thread-safe.
  public static final class Builder {
    private final Map<Integer, Entry> entries = new TreeMap<>();
    private Timestamp floor = Timestamp.ZERO;

    /// Starts with an empty context.
    public Builder() {}

    /// Adds a replaced write and its own context, which is null if it is unknown.
    public void add(
        ActorId actor, long version, Timestamp time, @Nullable CausalContext inherited) {
      add(new Entry(tagOf(actor), version, time));
      if (inherited == null) {
        raiseFloor(time);
      } else {
        raiseFloor(inherited.floor());
        inherited.entries().forEach(this::add);
      }
    }

    private void add(Entry entry) {
      entries.merge(entry.actor(), entry, (a, b) -> a.version() >= b.version() ? a : b);
    }

    private void raiseFloor(Timestamp time) {
      floor = time.isAfter(floor) ? time : floor;
    }

    /// @param writer needs no entry, because its own writes are in order
    public CausalContext build(ActorId writer) {
      entries.remove(tagOf(writer));
      var newestFirst = new ArrayList<>(entries.values());
      newestFirst.sort(Comparator.comparing(Entry::time).reversed());
      while (newestFirst.size() > ENTRIES_MAX) {
        raiseFloor(newestFirst.removeLast().time());
      }
      return new CausalContext(floor, newestFirst);
    }
  }
}
