package dev.verdigris.sim.check;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Input;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.Message.Rumor;
import dev.verdigris.protocol.RelayInstruction;
import dev.verdigris.protocol.RumorId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// Checks every send of every chunk by one process.
public final class SendCheck {
  /// How often a process may send the same remote chunk to the same peer: one push and two
  /// responses to requests. A local chunk may be sent once more, when the node rejoins. So may a
  /// chunk for which the node has received both a share and a slice, because the two can overlap.
  private static final int SENDS_PER_CHUNK_AND_PEER_MAX = 3;

  /// The maximum remaining hop count of a broadcast message.
  private static final int HOPS_MAX = 64;

  private final HashMap<ChunkSend, Integer> sendCounts = new HashMap<>();
  private final Set<RumorId> shares = new HashSet<>();
  private final Set<RumorId> slices = new HashSet<>();

  private record ChunkSend(long to, ActorId actor, long version, long firstSeq) {}

  private final String node;
  private final Map<Long, Integer> actorChanges;

  /// @param actorChanges by address, how often the host there has changed its actor. Until the previous
  ///     one is declared down, both are members at that address, and each is sent its own copy of a chunk
  public SendCheck(String node, Map<Long, Integer> actorChanges) {
    this.node = node;
    this.actorChanges = actorChanges;
  }

  public void input(Input input) {
    if (input instanceof Input.Received(Message.Push push)) {
      for (Rumor rumor : push.rumors()) {
        switch (rumor.instruction()) {
          case RelayInstruction.Share _ -> shares.add(RumorId.of(rumor.changeset()));
          case RelayInstruction.Slice _ -> slices.add(RumorId.of(rumor.changeset()));
          case RelayInstruction.Hops _ -> {}
        }
      }
    }
  }

  public void effect(Effect effect) {
    if (effect instanceof Effect.Send(var to, Message.Push push, _)) {
      push.rumors().forEach(rumor -> sent(to.low(), rumor, push.sender()));
    }
  }

  private void sent(long to, Rumor rumor, ActorId self) {
    if (rumor.instruction() instanceof RelayInstruction.Hops(int left)) {
      LazyAssert.check(
          left >= 0 && left <= HOPS_MAX,
          () -> node + ": a broadcast message has " + left + " hops left");
    }
    Changeset.Full chunk = rumor.changeset();
    var chunkSend =
        new ChunkSend(to, chunk.actor(), chunk.version().value(), chunk.seqs().first().value());
    int times = sendCounts.merge(chunkSend, 1, Integer::sum);
    RumorId id = RumorId.of(chunk);
    boolean mayPushTwice = chunk.actor().equals(self) || shares.contains(id) && slices.contains(id);
    int limitPerMember = SENDS_PER_CHUNK_AND_PEER_MAX + (mayPushTwice ? 1 : 0);
    int limit = limitPerMember * (1 + actorChanges.getOrDefault(to, 0));
    LazyAssert.check(
        times <= limit, () -> node + ": sent the same chunk " + times + " times: " + chunkSend);
  }
}
