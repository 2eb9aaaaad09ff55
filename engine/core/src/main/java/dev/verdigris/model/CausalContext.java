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
/// @param lamportTime the transaction's [Lamport time][#lamportTimeOf] if that is later than its
///     timestamp, and otherwise zero
/// @param ignoresForeignKeys whether the transaction ran with foreign keys off
public record CausalContext(
    Timestamp floor, List<Entry> entries, Timestamp lamportTime, boolean ignoresForeignKeys) {
  /// Beyond this many actors, the oldest entries give way to the floor. A context that
  /// [is annotated][#isAnnotated] has one entry less.
  public static final int ENTRIES_MAX = 16;

  public static final CausalContext EMPTY = new CausalContext(Timestamp.ZERO, List.of());

  /// Covers the versions of one actor up to `version`, which committed at `time`.
  ///
  /// @param actor see [CausalContext#tagOf]
  public record Entry(int actor, long version, Timestamp time) {}

  public CausalContext {
    entries = List.copyOf(entries);
    if (entries.size() + (isAnnotated(lamportTime, ignoresForeignKeys) ? 1 : 0) > ENTRIES_MAX) {
      throw new IllegalArgumentException(
          "a causal context has too many entries: " + entries.size());
    }
  }

  /// Creates a context that is not annotated.
  public CausalContext(Timestamp floor, List<Entry> entries) {
    this(floor, entries, Timestamp.ZERO, false);
  }

  /// Returns the Lamport time of a transaction: its timestamp, raised if necessary so that it is
  /// later than the Lamport time of every transaction that its node had applied. Unlike a timestamp,
  /// it respects causality however wrong the clocks are.
  public static Timestamp lamportTimeOf(Timestamp timestamp, @Nullable CausalContext context) {
    return context != null && context.lamportTime.isAfter(timestamp)
        ? context.lamportTime
        : timestamp;
  }

  /// Returns whether `lamportTime` or `ignoresForeignKeys` is set.
  public boolean isAnnotated() {
    return isAnnotated(lamportTime, ignoresForeignKeys);
  }

  private static boolean isAnnotated(Timestamp lamportTime, boolean ignoresForeignKeys) {
    return ignoresForeignKeys || !lamportTime.equals(Timestamp.ZERO);
  }

  /// Returns a copy with these values. If it has no room for them, the last entry raises the floor.
  public CausalContext annotated(Timestamp newLamportTime, boolean withoutForeignKeys) {
    if (entries.size() < ENTRIES_MAX) {
      return new CausalContext(floor, entries, newLamportTime, withoutForeignKeys);
    }
    Timestamp evicted = entries.getLast().time();
    return new CausalContext(
        evicted.isAfter(floor) ? evicted : floor,
        entries.subList(0, ENTRIES_MAX - 1),
        newLamportTime,
        withoutForeignKeys);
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
