package dev.verdigris.position;

import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Position;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.ProgressBody;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/// Collects the messages of one step, with one message per peer for all its requests or acknowledgments.
final class Sender {
  private record Outgoing(NodeAddress to, ProgressBody body) {}

  private final List<Outgoing> others = new ArrayList<>();
  private final Map<NodeAddress, List<Position>> requests = new LinkedHashMap<>();
  private final Map<NodeAddress, List<Position>> acks = new LinkedHashMap<>();

  void send(NodeAddress to, ProgressBody body) {
    others.add(new Outgoing(to, body));
  }

  void requestAck(NodeAddress to, Position position) {
    requests.computeIfAbsent(to, _ -> new ArrayList<>()).add(position);
  }

  void ack(NodeAddress to, Position position) {
    acks.computeIfAbsent(to, _ -> new ArrayList<>()).add(position);
  }

  void flush(Identity self, Consumer<? super Effect> out) {
    pack(requests, ProgressBody.AckRequest::new);
    pack(acks, ProgressBody.Ack::new);
    others.forEach(
        each -> out.accept(new Effect.Send(each.to(), new Message.Progress(self, each.body()))));
    others.clear();
  }

  private void pack(
      Map<NodeAddress, List<Position>> queued, Function<List<Position>, ProgressBody> body) {
    queued.forEach((to, positions) -> {
      for (int from = 0; from < positions.size(); from += ProgressBody.POSITIONS_MAX) {
        send(
            to,
            body.apply(
                positions.subList(
                    from, Math.min(positions.size(), from + ProgressBody.POSITIONS_MAX))));
      }
    });
    queued.clear();
  }
}
