package dev.verdigris.model;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/// The [ActorRecord]s of any number of actors, in actor order. Immutable.
///
/// It is a trie over the digits of the ID, whose leaves are [packed][PackedRecords]. An update copies
/// one path, so that neither it nor a digest gets slower with the number of past actors.
public final class ActorRecords implements Iterable<ActorRecord> {
  public static final ActorRecords EMPTY = new ActorRecords(PackedRecords.EMPTY, null, 0, 0, 0);

  private static final int LEAF_RECORDS_MAX = 128;

  /// Empty unless this is a leaf.
  private final PackedRecords records;

  /// By the next digit; null if this is a leaf.
  private final ActorRecords @Nullable [] children;

  private final int size;
  private final int withVersions;
  private final long hash;

  private ActorRecords(
      PackedRecords records,
      ActorRecords @Nullable [] children,
      int size,
      int withVersions,
      long hash) {
    this.records = records;
    this.children = children;
    this.size = size;
    this.withVersions = withVersions;
    this.hash = hash;
  }

  /// Returns records with these versions. It takes no time for the result of [#versionVector].
  public static ActorRecords of(SortedMap<ActorId, ActorVersions> versions) {
    return versions instanceof VersionMap map ? map.all : EMPTY.withAll(versions);
  }

  /// Returns the number of actors with versions or epochs.
  public int size() {
    return size;
  }

  /// Returns [ActorVersions#EMPTY] for an unknown actor.
  public ActorVersions versionsOf(ActorId actor) {
    PackedRecords leaf = leafOf(actor);
    int index = leaf.indexOf(actor);
    return index < 0 ? ActorVersions.EMPTY : leaf.versions(index);
  }

  /// Returns an empty record for an unknown actor.
  public ActorRecord get(ActorId actor) {
    PackedRecords leaf = leafOf(actor);
    int index = leaf.indexOf(actor);
    return index < 0 ? new ActorRecord(actor, ActorVersions.EMPTY, List.of()) : leaf.get(index);
  }

  private PackedRecords leafOf(ActorId actor) {
    ActorRecords node = this;
    for (int depth = 0; node.children != null; depth++) {
      node = node.children[ActorGroup.digitOf(actor, depth)];
    }
    return node.records;
  }

  public ActorRecords withAll(Map<ActorId, ActorVersions> versions) {
    ActorRecords result = this;
    for (Map.Entry<ActorId, ActorVersions> entry : versions.entrySet()) {
      result = result.withVersions(entry.getKey(), entry.getValue());
    }
    return result;
  }

  public ActorRecords withVersions(ActorId actor, ActorVersions versions) {
    ActorRecord before = get(actor);
    return replace(before, new ActorRecord(actor, versions, before.epochs()), 0);
  }

  /// @param epochs in ID order
  public ActorRecords withEpochs(ActorId actor, List<Epoch> epochs) {
    ActorRecord before = get(actor);
    return replace(before, new ActorRecord(actor, before.versions(), epochs), 0);
  }

  private ActorRecords replace(ActorRecord before, ActorRecord after, int depth) {
    if (children != null) {
      int digit = ActorGroup.digitOf(after.actor(), depth);
      ActorRecords old = children[digit];
      ActorRecords child = old.replace(before, after, depth + 1);
      ActorRecords[] copy = children.clone();
      copy[digit] = child;
      return new ActorRecords(
          records,
          copy,
          size - old.size + child.size,
          withVersions - old.withVersions + child.withVersions,
          hash - old.hash + child.hash);
    }
    if (!after.hasVersions() && after.epochs().isEmpty()) {
      return this; // it must not make equal replicas appear different
    }
    PackedRecords changed = records.with(after);
    var leaf =
        new ActorRecords(
            changed,
            null,
            changed.size(),
            withVersions - (before.hasVersions() ? 1 : 0) + (after.hasVersions() ? 1 : 0),
            hash - (changed.size() == size ? before.hash() : 0) + after.hash());
    return leaf.size > LEAF_RECORDS_MAX && depth < ActorGroup.DIGITS_MAX ? leaf.split(depth) : leaf;
  }

  private ActorRecords split(int depth) {
    var empty = new ActorRecords[ActorGroup.FANOUT];
    Arrays.fill(empty, EMPTY);
    var branch = new ActorRecords(PackedRecords.EMPTY, empty, 0, 0, 0);
    for (ActorRecord record : records.toList()) {
      branch = branch.replace(EMPTY.get(record.actor()), record, depth);
    }
    return branch;
  }

  /// Returns the complete versions that `earlier` does not have. It skips the subtrees that both share.
  public SortedMap<ActorId, RangeSet> completeVersionsBeyond(ActorRecords earlier) {
    var added = new TreeMap<ActorId, RangeSet>();
    collectVersionsBeyond(earlier, earlier, added);
    return added;
  }

  /// @param same the node of `earlier` that has the same actors as this one, or one of its ancestors
  private void collectVersionsBeyond(
      ActorRecords same, ActorRecords earlier, Map<ActorId, RangeSet> added) {
    if (this == same) {
      return;
    }
    for (int digit = 0; children != null && digit < children.length; digit++) {
      children[digit].collectVersionsBeyond(
          same.children == null ? same : same.children[digit], earlier, added);
    }
    for (ActorRecord record : records.toList()) {
      RangeSet versions =
          record
              .versions()
              .completeVersions()
              .minus(earlier.versionsOf(record.actor()).completeVersions());
      if (!versions.isEmpty()) {
        added.put(record.actor(), versions);
      }
    }
  }

  public ActorGroup.Digest digest() {
    return new ActorGroup.Digest(size, hash);
  }

  /// Returns the digests of the subgroups of a group that [can be split][ActorGroup#canSplit].
  public List<ActorGroup.Digest> subgroupDigests(ActorGroup group) {
    ActorRecords node = nodeOf(group);
    if (node.children != null) {
      return Arrays.stream(node.children).map(ActorRecords::digest).toList();
    }
    var digests = new ArrayList<>(Collections.nCopies(ActorGroup.FANOUT, ActorGroup.Digest.EMPTY));
    for (ActorRecord record : node.records.toList()) {
      if (group.contains(record.actor())) {
        int digit = ActorGroup.digitOf(record.actor(), group.digits());
        ActorGroup.Digest sum = digests.get(digit);
        digests.set(digit, new ActorGroup.Digest(sum.actors() + 1, sum.hash() + record.hash()));
      }
    }
    return digests;
  }

  /// Returns the smallest node that contains a group.
  private ActorRecords nodeOf(ActorGroup group) {
    ActorRecords node = this;
    for (int depth = 0; node.children != null && depth < group.digits(); depth++) {
      node = node.children[group.digit(depth)];
    }
    return node;
  }

  /// Returns the records of a group in order, decoding them on demand.
  public Stream<ActorRecord> stream(ActorGroup group) {
    return StreamSupport.stream(nodeOf(group).spliterator(), false)
        .filter(record -> group.contains(record.actor()));
  }

  @Override
  public Iterator<ActorRecord> iterator() {
    var unvisited = new ArrayDeque<>(List.of(this));
    return new Iterator<>() {
      private Iterator<ActorRecord> leaf = Collections.emptyIterator();

      @Override
      public boolean hasNext() {
        while (!leaf.hasNext() && !unvisited.isEmpty()) {
          ActorRecords node = unvisited.pop();
          leaf = node.records.toList().iterator();
          if (node.children != null) {
            Arrays.asList(node.children).reversed().forEach(unvisited::push);
          }
        }
        return leaf.hasNext();
      }

      @Override
      public ActorRecord next() {
        var _ = hasNext();
        return leaf.next();
      }
    };
  }

  /// Returns an immutable view of the actors that have versions. Its submaps are copies.
  public SortedMap<ActorId, ActorVersions> versionVector() {
    return new VersionMap(this);
  }

  /// Returns an immutable map with these entries, without copying a [#versionVector].
  public static SortedMap<ActorId, ActorVersions> immutable(
      SortedMap<ActorId, ActorVersions> versions) {
    return versions instanceof VersionMap
        ? versions
        : Collections.unmodifiableSortedMap(new TreeMap<>(versions));
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ActorRecords that
        && digest().equals(that.digest())
        && stream(ActorGroup.ALL).allMatch(record -> record.equals(that.get(record.actor())));
  }

  @Override
  public int hashCode() {
    return Long.hashCode(hash);
  }

  @SuppressWarnings("JdkObsolete") // the callers' type
  private static final class VersionMap extends AbstractMap<ActorId, ActorVersions>
      implements SortedMap<ActorId, ActorVersions> {
    private final ActorRecords all;

    VersionMap(ActorRecords all) {
      this.all = all;
    }

    @Override
    public @Nullable ActorVersions get(Object key) {
      ActorVersions versions =
          key instanceof ActorId actor ? all.versionsOf(actor) : ActorVersions.EMPTY;
      return versions.head().value() == 0 ? null : versions;
    }

    @Override
    public boolean containsKey(Object key) {
      return get(key) != null;
    }

    @Override
    public Set<Map.Entry<ActorId, ActorVersions>> entrySet() {
      return new AbstractSet<>() {
        @Override
        public Iterator<Map.Entry<ActorId, ActorVersions>> iterator() {
          return all.stream(ActorGroup.ALL)
              .filter(ActorRecord::hasVersions)
              .map(record -> Map.entry(record.actor(), record.versions()))
              .iterator();
        }

        @Override
        public int size() {
          return all.withVersions;
        }
      };
    }

    @Override
    public @Nullable Comparator<? super ActorId> comparator() {
      return null;
    }

    @Override
    public SortedMap<ActorId, ActorVersions> subMap(ActorId from, ActorId to) {
      return new TreeMap<>(this).subMap(from, to);
    }

    @Override
    public SortedMap<ActorId, ActorVersions> headMap(ActorId to) {
      return new TreeMap<>(this).headMap(to);
    }

    @Override
    public SortedMap<ActorId, ActorVersions> tailMap(ActorId from) {
      return new TreeMap<>(this).tailMap(from);
    }

    @Override
    public ActorId firstKey() {
      return keySet().iterator().next();
    }

    @Override
    public ActorId lastKey() {
      return new TreeMap<>(this).lastKey();
    }
  }
}
