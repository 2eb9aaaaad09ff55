package dev.verdigris.protocol;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Timestamp;
import org.jspecify.annotations.Nullable;

/// One generation of a node in the cluster membership.
///
/// Of two identities with the same actor ID, the later generation wins. A node takes a new identity
/// at every start and when it learns that it was declared down.
///
/// @param generation the hybrid time at which this identity was created
public record Identity(
    ActorId actor, NodeAddress address, Timestamp generation, ClusterId cluster) {
  public boolean supersedes(Identity other) {
    return actor.equals(other.actor) && generation.isAfter(other.generation);
  }

  /// Equivalent to the generated method, but compares the most selective field first because it
  /// runs for every membership update.
  @Override
  public boolean equals(@Nullable Object other) {
    return this == other
        || other instanceof Identity that
            && generation.ntp64() == that.generation.ntp64()
            && actor.equals(that.actor)
            && address.equals(that.address)
            && cluster.equals(that.cluster);
  }

  @Override
  public int hashCode() {
    return 31 * actor.hashCode() + generation.hashCode();
  }

  public Identity withGeneration(Timestamp newGeneration, ClusterId newCluster) {
    return new Identity(actor, address, newGeneration, newCluster);
  }
}
