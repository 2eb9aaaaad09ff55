package dev.verdigris.sync;

import static dev.verdigris.hash.SplitMix64.mix;

import dev.verdigris.model.ActorGroup;
import dev.verdigris.model.ActorRecords;
import dev.verdigris.protocol.SyncMessage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds the groups of actors in which a sync server's records differ from the local ones. The cost
/// depends on the differences, and only logarithmically on the number of actors.
///
/// Each group is compared at another time. The server's records only grow, so an equal group shows
/// that this node has all that the server had in it when the session began.
///
/// A group also differs if only this node has more in it, and listing it does not change that. Such
/// groups must not use up the limits of every session. Each session therefore takes the groups in
/// another order, and chooses those to list only after it has reached the deepest ones.
final class GroupComparison {
  private final SyncConfig.Sizes sizes;
  private final Comparator<ActorGroup> order;
  private final HorizonCheck check;
  private final List<Candidate> candidates = new ArrayList<>();
  private final List<ActorGroup> differing = new ArrayList<>();
  private final List<ActorGroup> equal = new ArrayList<>();
  private final List<ActorGroup> unchecked = new ArrayList<>();
  private List<ActorGroup> splitting = List.of(ActorGroup.ALL);
  private boolean isComplete = true;

  /// A group that differs and is not split further.
  ///
  /// @param isUnknown whether this node has no actor in it
  private record Candidate(ActorGroup group, long actors, boolean isUnknown) {}

  /// @param seed determines the pseudorandom order of the groups
  GroupComparison(SyncConfig.Sizes sizes, long seed, HorizonCheck check) {
    this.sizes = sizes;
    this.check = check;
    order = Comparator.comparingLong(group -> mix(mix(mix(seed), group.digits()), group.prefix()));
  }

  /// Returns the next message for the server, or null if `digests` is not what was requested.
  @Nullable SyncMessage next(List<ActorGroup.Digest> digests, ActorRecords local) {
    if (splitting.isEmpty() || digests.size() != splitting.size() * ActorGroup.FANOUT) {
      return null;
    }
    var toSplit = new ArrayList<ActorGroup>();
    for (int index = 0; index < splitting.size(); index++) {
      ActorGroup group = splitting.get(index);
      List<ActorGroup.Digest> own = local.subgroupDigests(group);
      for (int digit = 0; digit < ActorGroup.FANOUT; digit++) {
        ActorGroup.Digest remote = digests.get(index * ActorGroup.FANOUT + digit);
        ActorGroup subgroup = group.subgroup(digit);
        if (remote.equals(own.get(digit))) {
          equal.add(subgroup);
        } else if (check.narrowsSession() && !check.needs(subgroup)) {
          leaveOut(subgroup);
        } else {
          pursue(subgroup, remote.actors(), own.get(digit).actors() == 0, toSplit);
        }
      }
    }
    toSplit.sort(order);
    splitting = toSplit.stream().limit(SyncMessage.SplitGroups.GROUPS_MAX).toList();
    toSplit.subList(splitting.size(), toSplit.size()).forEach(this::leaveOut);
    keepFirstCandidates();
    return splitting.isEmpty() ? listCandidates() : new SyncMessage.SplitGroups(splitting);
  }

  private void pursue(ActorGroup group, long actors, boolean isUnknown, List<ActorGroup> toSplit) {
    boolean isSmall =
        actors <= (isUnknown ? sizes.unknownGroupActors() : sizes.smallGroupActors())
            || !group.canSplit();
    if (actors == 0) {
      differing.add(group);
    } else if (isSmall) {
      candidates.add(new Candidate(group, Math.min(actors, sizes.listedActorsMax()), isUnknown));
    } else {
      toSplit.add(group);
    }
  }

  /// Drops the candidates beyond the limits. A deeper group can thus displace one found earlier.
  private void keepFirstCandidates() {
    List<Candidate> sorted =
        candidates.stream().sorted(Comparator.comparing(Candidate::group, order)).toList();
    candidates.clear();
    long actorsLeft = sizes.listedActorsMax();
    long unknownActorsLeft = (long) sizes.piecesPlannedMax() - sizes.unknownGroupActors();
    for (Candidate candidate : sorted) {
      if (actorsLeft <= 0 || candidate.isUnknown() && unknownActorsLeft <= 0) {
        leaveOut(candidate.group());
      } else {
        candidates.add(candidate);
        actorsLeft -= candidate.actors();
        unknownActorsLeft -= candidate.isUnknown() ? candidate.actors() : 0;
      }
    }
  }

  private void leaveOut(ActorGroup group) {
    isComplete = false;
    if (check.needs(group)) {
      unchecked.add(group);
    }
  }

  private SyncMessage listCandidates() {
    List<ActorGroup> listed = candidates.stream().map(Candidate::group).toList();
    differing.addAll(listed);
    return new SyncMessage.ListGroups(listed);
  }

  /// Returns whether the server has been asked for its state.
  boolean hasEnded() {
    return splitting.isEmpty();
  }

  /// Returns the groups of which the server's state has all actors.
  List<ActorGroup> differing() {
    return differing;
  }

  List<ActorGroup> equal() {
    return equal;
  }

  /// Returns the groups that were left out at a limit, although the [HorizonCheck] needs them.
  List<ActorGroup> unchecked() {
    return unchecked;
  }

  /// Returns whether the two nodes were equal outside the [#differing] groups. If not, a limit was
  /// reached, and the next session continues.
  boolean isComplete() {
    return isComplete;
  }
}
