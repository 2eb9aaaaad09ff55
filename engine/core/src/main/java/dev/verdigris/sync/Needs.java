package dev.verdigris.sync;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.PartialVersion;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Need;
import dev.verdigris.protocol.SyncState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/// Pure functions that compute what to request from a peer.
public final class Needs {
  private Needs() {}

  /// Returns everything that `remote` has and `local` is missing, ordered by actor and then by
  /// version.
  ///
  /// The result never includes a version above the peer's head or in its gaps. A server that does
  /// not validate requests would report such a version as cleared, and recording that would lose it
  /// for the whole cluster. Versions of `self` are never requested, except through [#evidenceFor].
  public static List<Need> between(SyncState local, SyncState remote, ActorId self) {
    var needs = new ArrayList<Need>();
    for (Map.Entry<ActorId, ActorVersions> entry : remote.actors().entrySet()) {
      if (!entry.getKey().equals(self)) {
        ActorVersions localVersions =
            local.actors().getOrDefault(entry.getKey(), ActorVersions.EMPTY);
        int first = needs.size();
        addWholeVersions(entry.getKey(), localVersions, entry.getValue(), needs);
        addPartialVersions(entry.getKey(), localVersions, entry.getValue(), needs);
        needs
            .subList(first, needs.size())
            .sort(Comparator.comparing(need -> versionsOf(need).first()));
      }
    }
    return needs;
  }

  /// Returns the smallest request that reveals what a peer has stored under a version that it
  /// claims.
  static Need evidenceFor(ActorId actor, DbVersion version, ActorVersions remote) {
    PartialVersion partial = remote.partials().get(version);
    return new Need.Part(actor, version, partial == null ? RangeSet.of(0, 0) : partial.received());
  }

  private static void addWholeVersions(
      ActorId actor, ActorVersions local, ActorVersions remote, List<Need> needs) {
    RangeSet missing =
        remote.completeVersions().minus(local.completeVersions()).minus(local.partialVersions());
    for (RangeSet.Range range : missing.ranges()) {
      needs.add(new Need.Whole(actor, VersionRange.of(range.first(), range.last())));
    }
  }

  private static void addPartialVersions(
      ActorId actor, ActorVersions local, ActorVersions remote, List<Need> needs) {
    local
        .partials()
        .forEach((version, partial) -> {
          if (remote.contains(version)) {
            needs.add(new Need.Part(actor, version, partial.missing()));
          }
        });
    remote
        .partials()
        .forEach((version, partial) -> {
          if (!local.contains(version)) {
            PartialVersion known = local.partials().get(version);
            RangeSet useful =
                known == null ? partial.received() : partial.received().intersect(known.missing());
            if (!useful.isEmpty()) {
              needs.add(new Need.Part(actor, version, useful));
            }
          }
        });
  }

  /// Returns the parts of a need whose versions are among `versions`.
  static List<Need> within(Need need, RangeSet versions) {
    return select(need, versions, true);
  }

  /// Returns the parts of a need whose versions are not among `versions`.
  static List<Need> without(Need need, RangeSet versions) {
    return select(need, versions, false);
  }

  private static VersionRange versionsOf(Need need) {
    return switch (need) {
      case Need.Whole whole -> whole.versions();
      case Need.Part part -> VersionRange.single(part.version());
    };
  }

  private static List<Need> select(Need need, RangeSet versions, boolean keepsListed) {
    VersionRange range = versionsOf(need);
    boolean isAnyListed = versions.intersects(range.first().value(), range.last().value());
    if (!isAnyListed || versions.containsAll(range.first().value(), range.last().value())) {
      return isAnyListed == keepsListed ? List.of(need) : List.of();
    }
    RangeSet needed = RangeSet.of(range);
    return (keepsListed ? needed.intersect(versions) : needed.minus(versions))
        .ranges().stream()
            .<Need>map(
                part -> new Need.Whole(need.actor(), VersionRange.of(part.first(), part.last())))
            .toList();
  }

  /// Splits long version ranges into pieces of at most `versionsMax`, so that several peers can
  /// share the work and no request occupies a peer for long. Stops after `piecesMax` pieces.
  public static List<Need> split(List<Need> needs, int versionsMax, int piecesMax) {
    var pieces = new ArrayList<Need>();
    for (Need need : needs) {
      switch (need) {
        case Need.Part part -> pieces.add(part);
        case Need.Whole(var actor, var versions) -> {
          // Counts down to avoid overflow, because a peer may claim versions near Long.MAX_VALUE.
          long first = versions.first().value();
          long left = versions.count();
          while (left > 0 && pieces.size() < piecesMax) {
            long count = Math.min(left, versionsMax);
            pieces.add(new Need.Whole(actor, VersionRange.of(first, first + count - 1)));
            first += count;
            left -= count;
          }
        }
      }
      if (pieces.size() >= piecesMax) {
        break;
      }
    }
    return pieces;
  }

  /// Restricts a peer's request to what is stored locally, so that a response never covers more
  /// than this node has.
  static List<Need> clip(Need need, ActorVersions stored) {
    return switch (need) {
      case Need.Whole _ -> within(need, stored.completeVersions());
      case Need.Part(var actor, var version, var seqs) -> {
        PartialVersion partial = stored.partials().get(version);
        RangeSet served = partial == null ? seqs : seqs.intersect(partial.received());
        boolean has = partial != null || version.value() > 0 && stored.contains(version);
        yield has && !served.isEmpty() ? List.of(new Need.Part(actor, version, served)) : List.of();
      }
    };
  }
}
