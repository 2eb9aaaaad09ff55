package dev.verdigris.protocol;

import dev.verdigris.model.Position;
import java.util.List;

/// What a client waits for.
public sealed interface WaitGoal {
  /// This node has applied all the positions.
  record Applied(List<Position> positions) implements WaitGoal {
    public Applied {
      positions = List.copyOf(positions);
    }
  }

  /// A round of sync has ended that began after the wait did, and its changes are applied. A round
  /// asks only a few peers, and also ends if they fail.
  record Synced() implements WaitGoal {}

  /// This node is about to stop, and its clients no longer write. The goal is satisfied if the loss of its
  /// disk would lose no data. The wait ends unsatisfied as soon as waiting longer cannot help.
  record HandedOver() implements WaitGoal {}

  /// Other nodes have stored a position.
  ///
  /// @param replicas their number, or [#ALL_LIVE]
  record Replicated(Position position, int replicas) implements WaitGoal {
    /// Every member that is live when the wait begins, unless it is declared down meanwhile.
    public static final int ALL_LIVE = -1;
  }
}
