package dev.verdigris.sim;

import dev.verdigris.model.ActorId;
import dev.verdigris.protocol.Input;
import dev.verdigris.verify.RepairPass;
import dev.verdigris.verify.ReplicaAccess;
import dev.verdigris.verify.VerifyOptions;
import dev.verdigris.verify.VerifyRequest;
import dev.verdigris.verify.VerifyResponse;
import java.time.Duration;
import java.util.List;

/// Runs a [RepairPass] after a delay, within one instant of virtual time. It therefore fails, and is
/// repeated, while versions are in flight between the two nodes.
record SimRepairPass(World world, SimProcess process, ActorId peer) implements ReplicaAccess {
  private static final Duration DELAY = Duration.ofSeconds(1);

  void start() {
    process.later(DELAY, () -> process.repair(() -> process.handle(new Input.RowsRepaired(run()))));
  }

  private boolean run() {
    var options =
        VerifyOptions.of(
            world.worldConfig.bugInjection().dropsRepairs()
                ? VerifyOptions.Repair.NONE
                : VerifyOptions.Repair.LOCAL);
    try {
      return !process.host().store.overwritesCells() || RepairPass.run(this, options, _ -> {});
    } catch (InterruptedException e) {
      throw new IllegalStateException("the simulator never blocks", e);
    }
  }

  @Override
  public ActorId self() {
    return process.host().actor;
  }

  @Override
  public List<ActorId> peers() {
    return List.of(peer);
  }

  @Override
  public VerifyResponse ask(ActorId node, VerifyRequest request) {
    if (request instanceof VerifyRequest.Recheck) {
      return new VerifyResponse.Accepted();
    }
    return node.equals(peer)
        ? process.askPeer(peer, request)
        : process.host().store.verify(request);
  }

  @Override
  public void pause(Duration duration) {}
}
