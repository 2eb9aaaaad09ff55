package dev.verdigris.protocol;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Timestamp;
import org.jspecify.annotations.Nullable;

/// One life of a node in the membership.
///
/// The actor is the slot; of two identities in one slot the later born wins. A node takes a new
/// identity at each start and when it learns that it was declared down.
///
/// @param birth hybrid time at which this life began
public record Identity(ActorId actor, NodeAddress address, Timestamp birth, ClusterId cluster) {
  public boolean supersedes(Identity other) {
    return actor.equals(other.actor) && birth.isAfter(other.birth);
  }

  /// As a record would say, but at once for what differs most often: every piece of news of a
  /// member asks this.
  @Override
  public boolean equals(@Nullable Object other) {
    return this == other
        || other instanceof Identity that
            && birth.ntp64() == that.birth.ntp64()
            && actor.equals(that.actor)
            && address.equals(that.address)
            && cluster.equals(that.cluster);
  }

  @Override
  public int hashCode() {
    return 31 * actor.hashCode() + birth.hashCode();
  }

  public Identity reborn(Timestamp newBirth, ClusterId newCluster) {
    return new Identity(actor, address, newBirth, newCluster);
  }
}
