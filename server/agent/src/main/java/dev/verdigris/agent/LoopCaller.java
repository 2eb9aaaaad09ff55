package dev.verdigris.agent;

import dev.verdigris.statemachine.NodeStateMachine;
import dev.verdigris.statemachine.Unreached;
import dev.verdigris.sync.LagView;
import dev.verdigris.time.Moment;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Asks the node on its own thread and waits for the answer.
///
/// Each method throws [IllegalStateException] if the node is stopping.
record LoopCaller(Loop loop) {
  <T> T ask(Function<NodeStateMachine, T> question) throws InterruptedException {
    return answered(loop.ask(question));
  }

  /// How far the node is behind at this moment.
  LagView lag() throws InterruptedException {
    return answered(loop.askNow(NodeStateMachine::lag));
  }

  /// How far the members that are up were behind us when they last said what they hold.
  List<PeerBehind> peersBehind() throws InterruptedException {
    return answered(loop.askNow(LoopCaller::peersBehind));
  }

  static List<PeerBehind> peersBehind(NodeStateMachine node, Moment now) {
    return node.members().stream()
        .filter(member -> member.liveness().isActive())
        .map(
            member ->
                new PeerBehind(
                    member.identity().actor(),
                    member.identity().address(),
                    node.behind(member.identity().actor(), now).orElse(null)))
        .toList();
  }

  /// Whom the node looks for and cannot reach.
  List<Unreached> unreached() throws InterruptedException {
    return answered(loop.askNow(NodeStateMachine::unreached));
  }

  private static <T> T answered(@Nullable T answer) {
    if (answer == null) {
      throw new IllegalStateException("the node is stopping");
    }
    return answer;
  }
}
