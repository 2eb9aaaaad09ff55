package dev.verdigris.model;

import java.util.Arrays;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.TreeMap;

/// The version vector entry for one actor: which of its transactions this node has stored.
///
/// A version is *complete* if it is at most `head`, is not in a gap and is not partial. A complete
/// version with no surviving rows is reported to peers as *cleared*. Claiming a version whose rows
/// were never stored would therefore lose it for the whole cluster, so this record must never
/// overstate.
///
/// @param head the highest version received in full or in part; zero if there is none
/// @param gaps the versions below `head` of which nothing has been received
/// @param partials the versions up to `head` of which only some chunks have been received; disjoint
///     from `gaps`
public record ActorVersions(
    DbVersion head, RangeSet gaps, NavigableMap<DbVersion, PartialVersion> partials) {
  public static final ActorVersions EMPTY =
      new ActorVersions(DbVersion.ZERO, RangeSet.EMPTY, Collections.emptyNavigableMap());

  public ActorVersions {
    partials =
        partials.isEmpty()
            ? Collections.emptyNavigableMap()
            : Collections.unmodifiableNavigableMap(new TreeMap<>(partials));
  }

  /// Returns whether the version is complete.
  public boolean contains(DbVersion version) {
    return !version.isAfter(head)
        && !gaps.contains(version.value())
        && !partials.containsKey(version);
  }

  /// Returns whether these sequence numbers of the version are stored, even if the version is
  /// partial.
  public boolean contains(DbVersion version, SeqRange seqs) {
    var partial = partials.get(version);
    return partial == null
        ? contains(version)
        : partial.received().containsAll(seqs.first().value(), seqs.last().value());
  }

  /// Returns whether `changeset` adds no information. A last sequence number below the known one is
  /// new information, because it shows that no rows survive above it.
  public boolean contains(Changeset changeset) {
    return switch (changeset) {
      case Changeset.Full full -> {
        var partial = partials.get(full.version());
        yield contains(full.version(), full.seqs())
            && (partial == null || !partial.lastSeq().isAfter(full.lastSeq()));
      }
      case Changeset.Cleared(_, var versions) ->
          !versions.last().isAfter(head)
              && !gaps.intersects(versions.first().value(), versions.last().value())
              && partials.subMap(versions.first(), true, versions.last(), true).isEmpty();
    };
  }

  /// Returns the versions that are completely stored.
  public RangeSet completeVersions() {
    if (head.value() == 0) {
      return RangeSet.EMPTY;
    }
    return RangeSet.of(1, head.value()).minus(gaps).minus(partialVersions());
  }

  /// Returns the partially received versions. Runs in one pass because a peer controls their
  /// number.
  public RangeSet partialVersions() {
    var bounds = new long[2 * partials.size()];
    int size = 0;
    for (DbVersion version : partials.keySet()) {
      if (size == 0 || bounds[size - 1] + 1 < version.value()) {
        bounds[size] = version.value();
        size += 2;
      }
      bounds[size - 1] = version.value();
    }
    return RangeSet.ofBounds(Arrays.copyOf(bounds, size));
  }

  /// Returns whether every version up to the head is complete.
  public boolean isComplete() {
    return gaps.isEmpty() && partials.isEmpty();
  }
}
