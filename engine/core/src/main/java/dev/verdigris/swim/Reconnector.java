package dev.verdigris.swim;

import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Effect.StartTimer;
import dev.verdigris.protocol.SwimBody;
import dev.verdigris.protocol.TimerKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// Heals network partitions by announcing this node directly to [unreachable][Member#isUnreachable]
/// members. Gossip alone is too slow, because every member needs an update after a partition.
///
/// While none of them responds, this node sends at most two packets per second, and the whole
/// cluster sends each of them about four. Each member that returns earns credit for further
/// announcements, so the rate rises only for as long as they succeed.
final class Reconnector {
  static final Duration PERIOD = Duration.ofMillis(250);

  /// The most announcements per period, each of which may need a handshake.
  static final int BURST_MAX = 32;

  private static final int CREDIT_PER_RETURN = 3;

  /// The highest probability of an announcement in a period without credit.
  private static final double PROBABILITY_MAX = 0.5;

  private final Members members;
  private final PacketSender sender;
  private final RandomGenerator random;

  /// In random order. Members that have returned or were removed stay until the next period. The
  /// timer runs unless the list is empty.
  private final List<Member> unreachable = new ArrayList<>();

  private int cursor;
  private int credit;

  Reconnector(Members members, PacketSender sender, RandomGenerator random) {
    this.members = members;
    this.sender = sender;
    this.random = random;
  }

  void onChanged(MemberChange change, Consumer<? super Effect> out) {
    Member member = change.member();
    if (change.isReturn() && member.isListedAsUnreachable) {
      credit += CREDIT_PER_RETURN;
    }
    if (member.isUnreachable() && !member.isListedAsUnreachable) {
      if (unreachable.isEmpty()) {
        out.accept(new StartTimer(new TimerKey.Reconnect(), PERIOD));
      }
      member.isListedAsUnreachable = true;
      unreachable.add(member);
      int position = random.nextInt(unreachable.size());
      unreachable.set(unreachable.size() - 1, unreachable.set(position, member));
    }
  }

  /// Called when this node learns that it was declared down, which suggests that a partition has
  /// ended. Members that only this node has declared down would otherwise not find out.
  void onDeclaredDown() {
    credit = Math.max(credit, BURST_MAX);
  }

  /// Handles [TimerKey.Reconnect].
  void announce(Consumer<? super Effect> out) {
    unreachable.removeIf(
        member -> {
          member.isListedAsUnreachable =
              member.isUnreachable() && member.equals(members.find(member.actor()));
          return !member.isListedAsUnreachable;
        });
    int size = unreachable.size();
    credit = Math.min(credit, CREDIT_PER_RETURN * size);
    if (size == 0) {
      return;
    }
    out.accept(new StartTimer(new TimerKey.Reconnect(), PERIOD));
    int count = Math.min(credit, Math.min(size, BURST_MAX));
    credit -= count;
    double share = size / (members.activeCount() + 1.0);
    if (count == 0 && random.nextDouble() < Math.min(share, PROBABILITY_MAX)) {
      count = 1;
    }
    for (int i = 0; i < count; i++) {
      cursor = (cursor + 1) % size;
      sender.send(unreachable.get(cursor), new SwimBody.Announce(), out);
    }
  }
}
