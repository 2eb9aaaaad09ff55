package dev.verdigris.sync;

import dev.verdigris.model.ActorGroup;
import dev.verdigris.model.ActorRecords;
import dev.verdigris.protocol.SyncMessage;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds the groups of actors in which a sync server's records differ from the local ones. The cost
/// depends on the differences, and only logarithmically on the number of actors.
///
/// Each group is compared at another time. The server's records only grow, so an equal group shows
/// that this node has all that the server had in it when the session began.
final class GroupComparison {
  private final SyncConfig.Sizes sizes;
  private final long rotation;
  private final HorizonCheck check;
  private final List<ActorGroup> equal = new ArrayList<>();
  private final List<ActorGroup> listed = new ArrayList<>();
  private final List<ActorGroup> differing = new ArrayList<>();
  private final List<ActorGroup> unchecked = new ArrayList<>();
  private List<ActorGroup> splitting = List.of(ActorGroup.ALL);
  private long listedActors;
  private long unknownActors;
  private boolean isComplete = true;

  /// @param rotation decides which groups come first, so that sessions that reach a limit cover
  ///     different ones
  GroupComparison(SyncConfig.Sizes sizes, long rotation, HorizonCheck check) {
    this.check = check;
    this.sizes = sizes;
    this.rotation = rotation;
  }

  /// Returns the next message for the server, or null if `digests` is not what was requested.
  @Nullable SyncMessage next(List<ActorGroup.Digest> digests, ActorRecords local) {
    if (splitting.isEmpty() || digests.size() != splitting.size() * ActorGroup.FANOUT) {
      return null;
    }
    var toSplit = new ArrayList<ActorGroup>();
    for (int i = 0; i < splitting.size(); i++) {
      int index = (i + Math.floorMod(rotation, splitting.size())) % splitting.size();
      ActorGroup group = splitting.get(index);
      List<ActorGroup.Digest> own = local.subgroupDigests(group);
      for (int j = 0; j < ActorGroup.FANOUT; j++) {
        int digit = Math.floorMod(j + rotation / splitting.size(), ActorGroup.FANOUT);
        ActorGroup subgroup = group.subgroup(digit);
        ActorGroup.Digest remote = digests.get(index * ActorGroup.FANOUT + digit);
        if (remote.equals(own.get(digit))) {
          equal.add(subgroup);
        } else if (check.narrowsSession() && !check.needs(subgroup)) {
          isComplete = false;
        } else {
          pursue(subgroup, remote.actors(), own.get(digit).actors() == 0, toSplit);
        }
      }
    }
    splitting = toSplit;
    return toSplit.isEmpty()
        ? new SyncMessage.ListGroups(listed)
        : new SyncMessage.SplitGroups(toSplit);
  }

  private void pursue(ActorGroup group, long actors, boolean isUnknown, List<ActorGroup> toSplit) {
    boolean isSmall =
        actors <= (isUnknown ? sizes.unknownGroupActors() : sizes.smallGroupActors())
            || !group.canSplit();
    if (actors == 0) {
      differing.add(group);
    } else if (isUnknown && unknownActors >= sizes.piecesPlannedMax() - sizes.unknownGroupActors()
        || (isSmall
            ? listedActors >= sizes.listedActorsMax()
            : toSplit.size() == SyncMessage.SplitGroups.GROUPS_MAX)) {
      isComplete = false;
      if (check.needs(group)) {
        unchecked.add(group);
      }
    } else if (isSmall) {
      differing.add(group);
      listed.add(group);
      listedActors += Math.min(actors, sizes.listedActorsMax());
      unknownActors += isUnknown ? Math.min(actors, sizes.listedActorsMax()) : 0;
    } else {
      toSplit.add(group);
    }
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
