package dev.verdigris.discovery.hosts;

import dev.verdigris.discovery.hosts.Host.State;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.NodeView;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.model.ActorId;
import org.jspecify.annotations.Nullable;

/// What the catalog says about a node.
///
/// @param owner null for an external node, which is no host of the cluster
/// @param failure the state that the node's own checks impose, if any
public record CatalogHost(Node node, @Nullable ActorId owner, @Nullable State failure) {
  public static CatalogHost of(NodeView view, @Nullable ActorId owner) {
    return new CatalogHost(view.node(), owner, failureOf(view));
  }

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
