package dev.verdigris.swim;

import dev.verdigris.protocol.LocalityUpdate;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/// The queue of zone assignments to gossip. They are never urgent, and are piggybacked in the space
/// that membership updates leave in other packets.
///
/// There is at most one entry per member, so the size of the member list bounds the queue.
final class LocalityUpdateQueue {
  /// How many times each node sends an assignment. All nodes near the member start sending it at
  /// once, so a few transmissions reach almost every node. The rest learn it from a feed.
  private static final int TRANSMISSIONS = 4;

  /// How many times this node sends its own assignment, which no nearby peer may know yet.
  private static final int SELF_TRANSMISSIONS = 15;

  private final LocalMember self;
  private final ArrayDeque<Member> waiting = new ArrayDeque<>();
  private int selfTransmissionsLeft;

  LocalityUpdateQueue(LocalMember self) {
    this.self = self;
  }

  /// Queues a member whose zone has changed.
  void add(Member member) {
    if (member.zoneTransmissionsLeft == 0) {
      waiting.add(member);
    }
    member.zoneTransmissionsLeft = TRANSMISSIONS;
  }

  void addSelf() {
    selfTransmissionsLeft = SELF_TRANSMISSIONS;
  }

  /// Returns the assignments that fit in `bytes`, in round-robin order, and counts them as sent.
  List<LocalityUpdate> take(int bytes) {
    int capacity = bytes / PacketSize.LOCALITY_UPDATE;
    if (capacity <= 0 || selfTransmissionsLeft == 0 && waiting.isEmpty()) {
      return List.of();
    }
    var taken = new ArrayList<LocalityUpdate>(Math.min(capacity, waiting.size() + 1));
    if (selfTransmissionsLeft > 0) {
      selfTransmissionsLeft--;
      taken.add(new LocalityUpdate(self.identity().actor(), self.zone()));
    }
    for (int left = waiting.size(); left > 0 && taken.size() < capacity; left--) {
      Member member = waiting.remove();
      int zone = member.zone();
      if (member.isActive() && zone != 0) {
        taken.add(new LocalityUpdate(member.actor(), zone));
        member.zoneTransmissionsLeft--;
      } else {
        member.zoneTransmissionsLeft = 0; // The member is down or no longer has a zone.
      }
      if (member.zoneTransmissionsLeft > 0) {
        waiting.add(member);
      }
    }
    return taken;
  }

  void clear() {
    waiting.forEach(member -> member.zoneTransmissionsLeft = 0);
    waiting.clear();
    selfTransmissionsLeft = 0;
  }
}
