package dev.verdigris.position;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Dependencies;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.Position;
import dev.verdigris.model.RangeSet;
import dev.verdigris.protocol.EpochState;
import dev.verdigris.protocol.WaitGoal;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// The rules of a client's wait that depend on the database, which the state machine cannot read.
public final class ClientWaits {
  private ClientWaits() {}

  /// What a node's database contains.
  ///
  /// @param writers the actors of which some change has not been overwritten
  public record Stored(
      ActorId self,
      List<ActorId> writers,
      SortedMap<ActorId, ActorVersions> versions,
      EpochState epochs,
      Dependencies stranded) {}

  /// Returns whether a read must also wait, after [WaitGoal.Applied], until no version is parked. Any
  /// parked version may have overwritten cells that sync has omitted from a remote write.
  public static boolean awaitsParkedVersions(ActorId self, List<Position> positions) {
    return positions.stream().anyMatch(each -> !each.actor().equals(self));
  }

  /// Returns the goals that must all be satisfied before a write counts as replicated.
  ///
  /// @param reliedOn null unless the transaction relies on stored rows or has changed nothing. Any
  ///     actor may have written the rows that it found, so the replicas then need those too
  /// @param replicas see [WaitGoal.Replicated#replicas]
  public static List<WaitGoal> replicationGoals(
      List<Position> written, @Nullable Stored reliedOn, int replicas) {
    List<Position> needed = reliedOn == null ? new ArrayList<>() : positionsOf(reliedOn);
    needed.addAll(written);
    return needed.stream().<WaitGoal>map(each -> new WaitGoal.Replicated(each, replicas)).toList();
  }

  /// Returns a position for each range of stored versions. Peers can get all of those from this node,
  /// whereas a version in one of its gaps may be lost for good. Stranded versions are skipped, because
  /// peers may never acknowledge them.
  private static List<Position> positionsOf(Stored stored) {
    var epochs = new ArrayList<Epoch>();
    stored.writers().forEach(actor -> epochs.addAll(stored.epochs().records().get(actor).epochs()));
    if (stored.epochs().current() instanceof EpochState.Current(long id, long first)) {
      epochs.add(new Epoch(stored.self(), id, first, Epoch.VALUE_MAX));
    }
    var positions = new ArrayList<Position>();
    for (Epoch epoch : epochs) {
      RangeSet all =
          stored
              .versions()
              .getOrDefault(epoch.actor(), ActorVersions.EMPTY)
              .completeVersions()
              .minus(stored.stranded().get(epoch.actor()));
      for (var range : all.intersect(RangeSet.of(epoch.first(), epoch.last())).ranges()) {
        var last = new Position(epoch.actor(), epoch.id(), range.last());
        positions.add(range.first() == epoch.first() ? last : last.from(range.first()));
      }
    }
    return positions;
  }
}
