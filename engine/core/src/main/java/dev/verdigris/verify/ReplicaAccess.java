package dev.verdigris.verify;

import dev.verdigris.model.ActorId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The replicas that a [Verification] compares. The methods block: in a node on the network and the
/// database, and in the simulator while virtual time advances.
public interface ReplicaAccess {
  ActorId self();

  /// Returns the active members, in the order in which they are to be asked as witnesses.
  List<ActorId> peers();

  /// Sends a request to a peer or to the local replica, and returns the response.
  VerifyResponse ask(ActorId node, VerifyRequest request) throws InterruptedException;

  /// Sends one request to several replicas, possibly at once, and returns their responses in order.
  default List<VerifyResponse> askAll(List<ActorId> nodes, VerifyRequest request)
      throws InterruptedException {
    var responses = new ArrayList<VerifyResponse>();
    for (ActorId node : nodes) {
      responses.add(ask(node, request));
    }
    return responses;
  }

  void pause(Duration duration) throws InterruptedException;
}
