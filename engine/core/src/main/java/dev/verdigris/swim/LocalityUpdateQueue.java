package dev.verdigris.swim;

import dev.verdigris.protocol.LocalityUpdate;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/// News of who lives where that waits to be told. It is never urgent: it goes along with packets
/// that are sent anyway, in the room that other news leaves.
///
/// At most one piece per member waits, so there are never more than members.
final class LocalityUpdateQueue {
  /// How often each node tells each piece. All who live next to a member tell it from the start,
  /// so few tellings reach nearly everyone; who is missed learns it from a feed.
  private static final int TELLINGS = 4;

  /// Of our own, which may have no neighbours that know it yet.
  private static final int TELLINGS_OF_OURS = 15;

  private final Self self;
  private final ArrayDeque<Member> waiting = new ArrayDeque<>();
  private int ownTellings;

  LocalityUpdateQueue(Self self) {
    this.self = self;
  }

  /// We have come to know better where the member lives.
  void tell(Member member) {
    if (member.residenceTellings == 0) {
      waiting.add(member);
    }
    member.residenceTellings = TELLINGS;
  }

  void tellOurs() {
    ownTellings = TELLINGS_OF_OURS;
  }

  /// Takes what fits in `bytes`, in turn, and counts it as told.
  List<LocalityUpdate> take(int bytes) {
    int room = bytes / PacketSize.RESIDENCE;
    if (room <= 0 || ownTellings == 0 && waiting.isEmpty()) {
      return List.of();
    }
    var taken = new ArrayList<LocalityUpdate>(Math.min(room, waiting.size() + 1));
    if (ownTellings > 0) {
      ownTellings--;
      taken.add(new LocalityUpdate(self.identity().actor(), self.neighbourhood()));
    }
    for (int left = waiting.size(); left > 0 && taken.size() < room; left--) {
      Member member = waiting.remove();
      int neighbourhood = member.neighbourhood();
      if (member.isActive() && neighbourhood != 0) {
        taken.add(new LocalityUpdate(member.actor(), neighbourhood));
        member.residenceTellings--;
      } else {
        member.residenceTellings = 0; // it is gone, or has moved away
      }
      if (member.residenceTellings > 0) {
        waiting.add(member);
      }
    }
    return taken;
  }

  void clear() {
    waiting.forEach(member -> member.residenceTellings = 0);
    waiting.clear();
    ownTellings = 0;
  }
}
