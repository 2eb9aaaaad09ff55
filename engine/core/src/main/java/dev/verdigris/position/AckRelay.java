package dev.verdigris.position;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Position;
import dev.verdigris.protocol.Peer;
import dev.verdigris.protocol.ProgressBody;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Collects acknowledgments for a neighbor, which would otherwise need a connection to every member.
/// It repeats nothing, because the neighbor does.
final class AckRelay {
  /// The most acknowledgments that are awaited. Further requests are ignored until they are repeated.
  private static final int AWAITED_MAX = 32_768;

  /// A request outlives its repetition, so that the acknowledgment of a slow member still counts.
  private static final int REQUEST_TICKS = 3 * ReplicaWait.REPEAT_TICKS;

  private static final class Request {
    final NodeAddress from;
    final Position position;
    final Set<ActorId> awaited = new HashSet<>();
    final List<ActorId> unforwarded = new ArrayList<>();
    int ticks;

    Request(NodeAddress from, Position position) {
      this.from = from;
      this.position = position;
    }
  }

  private final Sender sender;
  private final ArrayDeque<Request> requests = new ArrayDeque<>();
  private final PendingPositions<Request> byPosition = new PendingPositions<>();
  private int awaited;

  AckRelay(Sender sender) {
    this.sender = sender;
  }

  /// Asks those of the listed members that are among `peers`.
  void onRequest(NodeAddress from, ProgressBody.IndirectAckRequest message, List<Peer> peers) {
    if (awaited >= AWAITED_MAX) {
      return;
    }
    var request = new Request(from, message.position());
    var listed = new HashSet<>(message.members());
    for (Peer peer : peers) {
      if (listed.contains(peer.actor())) {
        request.awaited.add(peer.actor());
        sender.requestAck(peer.address(), request.position);
      }
    }
    if (!request.awaited.isEmpty()) {
      awaited += request.awaited.size();
      requests.add(request);
      byPosition.add(request.position, request);
    }
  }

  void onAck(ActorId member, Position position) {
    for (Request request : byPosition.at(position)) {
      if (request.awaited.remove(member)) {
        awaited--;
        request.unforwarded.add(member);
        if (request.awaited.isEmpty()) {
          forward(request);
        }
      }
    }
  }

  /// Forwards what has arrived, so that a slow member does not hide the others, and ends old requests.
  void tick() {
    for (int left = requests.size(); left > 0; left--) {
      Request request = requests.remove();
      forward(request);
      if (request.awaited.isEmpty() || ++request.ticks >= REQUEST_TICKS) {
        awaited -= request.awaited.size();
        byPosition.remove(request.position, request);
      } else {
        requests.add(request);
      }
    }
  }

  private void forward(Request request) {
    if (!request.unforwarded.isEmpty()) {
      sender.send(
          request.from, new ProgressBody.ForwardedAcks(request.position, request.unforwarded));
      request.unforwarded.clear();
    }
  }

  boolean isBusy() {
    return !requests.isEmpty();
  }
}
