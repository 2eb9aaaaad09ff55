package dev.verdigris.discovery.consulapi.kv;

import dev.verdigris.discovery.catalog.Catalog;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The index of the last change to each key, and the watchers of keys and prefixes. Thread-safe.
///
/// As in Consul, a prefix without keys has the index of the whole store. Spring Cloud Consul depends
/// on that: it watches its prefixes one after another, so it would wait for every empty one to time
/// out before it saw a change.
///
/// A change also has a *revision*, which clients see as `ModifyIndex`. Some read that field as a 32-bit
/// integer, which an index exceeds.
final class KvIndex {
  /// The limit on remembered deletions. At the limit they are replaced by one index for all ranges,
  /// which makes the next blocking query of a prefix or a missing key return early.
  static final int DELETIONS_MAX = 10_000;

  /// @param fingerprint a hash of the value and the flags
  record Version(int createRevision, int modifyRevision, long modifyIndex, long fingerprint) {}

  /// The start of 2026 as an index. Revisions count seconds from it.
  private static final long REVISION_EPOCH_MICROS = 1_767_225_600_000_000L;

  private final LongSupplier nextIndex;
  private final NavigableMap<String, Version> versions = new TreeMap<>();
  private final NavigableMap<String, Long> deletions = new TreeMap<>();
  private final Map<KeyRange, Watched> watched = new HashMap<>();
  private final Set<KeyRange> watchedEmptyPrefixes = new HashSet<>();
  private long floor;
  private long lastChange;
  private int lastRevision;

  /// A range that has watchers. It keeps its index, so that waking many of them scans nothing.
  private static final class Watched {
    final Set<Runnable> listeners = new LinkedHashSet<>();
    long index;

    Watched(long index) {
      this.index = index;
    }
  }

  KvIndex(LongSupplier nextIndex) {
    this.nextIndex = nextIndex;
    this.floor = nextIndex.getAsLong();
    this.lastChange = floor;
  }

  /// Records the current content of a range, and notifies the watchers of the keys that differ.
  ///
  /// @param fingerprints of all keys that exist in the range
  void update(KeyRange range, Map<String, Long> fingerprints) {
    var listeners = new ArrayList<Runnable>();
    synchronized (this) {
      long index = nextIndex.getAsLong();
      int revision = revisionAt(index);
      var changed = new HashSet<>(within(versions, range).keySet());
      changed.removeIf(fingerprints::containsKey);
      for (String deleted : changed) {
        versions.remove(deleted);
        deletions.put(deleted, index);
      }
      fingerprints.forEach((key, fingerprint) -> {
        Version old = versions.get(key);
        if (old == null || old.fingerprint() != fingerprint) {
          versions.put(
              key,
              new Version(
                  old == null ? revision : old.createRevision(), revision, index, fingerprint));
          deletions.remove(key);
          changed.add(key);
        }
      });
      if (deletions.size() > DELETIONS_MAX) {
        deletions.clear();
        floor = index;
      }
      if (!changed.isEmpty()) {
        lastChange = index;
        lastRevision = revision;
        List.copyOf(watchedEmptyPrefixes).forEach(each -> mark(each, index, listeners));
      }
      if (!watched.isEmpty()) {
        changed.forEach(key -> markWatched(key, index, listeners));
      }
    }
    listeners.forEach(Runnable::run);
  }

  /// Returns the next revision. It follows the clock, so that a restart rarely repeats one.
  private int revisionAt(long index) {
    long seconds = (index - REVISION_EPOCH_MICROS) / 1_000_000;
    return (int) Math.max(lastRevision % Integer.MAX_VALUE + 1, seconds % Integer.MAX_VALUE);
  }

  /// Returns the index of the change with this revision if a key in the range still has it, and
  /// otherwise the argument.
  synchronized long toIndex(KeyRange range, long revisionOrIndex) {
    if (revisionOrIndex > 0 && revisionOrIndex <= Integer.MAX_VALUE) {
      for (Version each : within(versions, range).values()) {
        if (each.modifyRevision() == revisionOrIndex) {
          return each.modifyIndex();
        }
      }
    }
    return revisionOrIndex;
  }

  private void markWatched(String key, long index, List<Runnable> listeners) {
    mark(KeyRange.of(key), index, listeners);
    for (int length = 0; length <= Math.min(key.length(), KvStore.KEY_CHARS_MAX); length++) {
      mark(new KeyRange(key.substring(0, length), true), index, listeners);
    }
  }

  private void mark(KeyRange range, long index, List<Runnable> listeners) {
    Watched entry = watched.get(range);
    if (entry != null && entry.index != index) {
      entry.index = index;
      listeners.addAll(entry.listeners);
      trackEmptiness(range);
    }
  }

  private void trackEmptiness(KeyRange range) {
    if (isEmptyPrefix(range)) {
      watchedEmptyPrefixes.add(range);
    } else {
      watchedEmptyPrefixes.remove(range);
    }
  }

  private boolean isEmptyPrefix(KeyRange range) {
    return range.isPrefix() && within(versions, range).isEmpty();
  }

  /// Returns the index of the last change in a range. It never decreases.
  synchronized long index(KeyRange range) {
    Watched entry = watched.get(range);
    if (entry != null) {
      return entry.index;
    }
    if (isEmptyPrefix(range)) {
      return lastChange;
    }
    Version only = range.isPrefix() ? null : versions.get(range.key());
    if (only != null) {
      return only.modifyIndex();
    }
    long index = floor;
    for (Version each : within(versions, range).values()) {
      index = Math.max(index, each.modifyIndex());
    }
    for (long each : within(deletions, range).values()) {
      index = Math.max(index, each);
    }
    return index;
  }

  private static <V> SortedMap<String, V> within(NavigableMap<String, V> map, KeyRange range) {
    String key = range.key();
    if (!range.isPrefix()) {
      return map.subMap(key, true, key, true);
    }
    for (int last = key.length() - 1; last >= 0; last--) {
      if (key.charAt(last) != Character.MAX_VALUE) {
        return map.subMap(key, key.substring(0, last) + (char) (key.charAt(last) + 1));
      }
    }
    return map.tailMap(key);
  }

  synchronized @Nullable Version version(String key) {
    return versions.get(key);
  }

  synchronized List<String> keys(KeyRange range) {
    return List.copyOf(within(versions, range).keySet());
  }

  synchronized int size() {
    return versions.size();
  }

  /// @param listener must not block, and must differ from all other registered listeners
  synchronized Catalog.Watch watch(KeyRange range, Runnable listener) {
    long index = index(range);
    watched.computeIfAbsent(range, _ -> new Watched(index)).listeners.add(listener);
    trackEmptiness(range);
    return () -> unwatch(range, listener);
  }

  private synchronized void unwatch(KeyRange range, Runnable listener) {
    Watched entry = watched.get(range);
    if (entry != null && entry.listeners.remove(listener) && entry.listeners.isEmpty()) {
      watched.remove(range);
      watchedEmptyPrefixes.remove(range);
    }
  }
}
