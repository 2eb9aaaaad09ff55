package dev.verdigris.healthprotocol;

import dev.verdigris.healthprotocol.HealthPacket.Delta;
import dev.verdigris.healthprotocol.HealthPacket.Updates;
import dev.verdigris.model.ActorId;
import dev.verdigris.protocol.Identity;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Packs relayed announcements into shared datagrams while many nodes announce at once, as after a
/// mass failure or a partition. At most one datagram waits for each part of the ring.
final class RelayBatcher {
  /// The longest time that an announcement waits at one relay.
  static final Duration WINDOW = Duration.ofMillis(100);

  private record Part(Identity first, ActorId until) {}

  private static final class Batch {
    final List<Delta> deltas = new ArrayList<>();
    int bytes;
  }

  private final int promptMax;
  private final BiConsumer<Identity, Updates> out;
  private final Map<Part, Batch> waiting = new LinkedHashMap<>();
  private Moment windowEnd = Moment.START;
  private int promptLeft;

  RelayBatcher(int promptMax, BiConsumer<Identity, Updates> out) {
    this.promptMax = promptMax;
    this.out = out;
  }

  void send(Identity to, List<Delta> deltas, ActorId until, Moment now) {
    if (!windowEnd.isAfter(now)) {
      sendWaiting();
      windowEnd = now.plus(WINDOW);
      promptLeft = promptMax;
    }
    if (promptLeft > 0) {
      promptLeft--;
      out.accept(to, new Updates(deltas, until));
      return;
    }
    Batch batch = waiting.computeIfAbsent(new Part(to, until), _ -> new Batch());
    for (Delta delta : deltas) {
      int bytes = DeltaPacker.sizeOf(delta);
      if (batch.bytes > 0 && batch.bytes + bytes > DeltaPacker.PAYLOAD_BYTES_MAX) {
        out.accept(to, new Updates(batch.deltas, until));
        batch.deltas.clear();
        batch.bytes = 0;
      }
      batch.deltas.add(delta);
      batch.bytes += bytes;
    }
  }

  /// Sends the batches that are due.
  ///
  /// @return when to call this again; null if nothing waits
  @Nullable Moment flush(Moment now) {
    if (!windowEnd.isAfter(now)) {
      sendWaiting();
    }
    return waiting.isEmpty() ? null : windowEnd;
  }

  private void sendWaiting() {
    if (!waiting.isEmpty()) {
      waiting.forEach(
          (part, batch) -> out.accept(part.first, new Updates(batch.deltas, part.until)));
      waiting.clear();
    }
  }
}
