package dev.verdigris.discovery.hosts;

import dev.verdigris.discovery.hosts.Host.State;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.NodeView;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.healthprotocol.OwnerStatus.Verdict;
import dev.verdigris.model.ActorId;
import org.jspecify.annotations.Nullable;

/// What the catalog and the health protocol say about a node.
///
/// @param owner null for an external node, which is no host of the cluster
public record CatalogHost(Node node, @Nullable ActorId owner, State state, boolean isLastKnown) {

  /// @param verdict that on the owner's [host][dev.verdigris.healthprotocol.InstanceDirectory#HOST]
  public static CatalogHost of(
      NodeView view, @Nullable ActorId owner, Verdict verdict, boolean hasLeft) {
    State state =
        switch (verdict) {
          case SUPERVISED -> State.ALIVE;
          case UNSUPERVISED -> State.UNSUPERVISED;
          case LAST_KNOWN, UNREACHABLE, UNREACHABLE_FROM_HERE -> State.UNREACHABLE;
          case DROPPED -> hasLeft ? State.LEFT : State.DOWN;
        };
    State failure = failureOf(view);
    return new CatalogHost(
        view.node(),
        owner,
        failure != null && state.isRoutable() ? failure : state,
        failure == null && verdict == Verdict.LAST_KNOWN);
  }

  /// Returns the state that the node's own checks impose, if any.
  private static @Nullable State failureOf(NodeView view) {
    State failure = null;
    for (Check each : view.checks()) {
      if (each.status() == Status.CRITICAL && each.isMaintenance()) {
        return State.MAINTENANCE;
      } else if (each.status() == Status.CRITICAL && !each.id().equals(Check.LIVENESS_ID)) {
        failure = State.CRITICAL;
      }
    }
    return failure;
  }
}
