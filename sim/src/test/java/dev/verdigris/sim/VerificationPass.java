package dev.verdigris.sim;

import dev.verdigris.model.ActorId;
import dev.verdigris.sim.schedule.SeededRandom;
import dev.verdigris.verify.Difference;
import dev.verdigris.verify.ReplicaAccess;
import dev.verdigris.verify.TableRef;
import dev.verdigris.verify.Verification;
import dev.verdigris.verify.VerifyOptions;
import dev.verdigris.verify.VerifyRequest;
import dev.verdigris.verify.VerifyResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// One [Verification] of one host. It loses its means of communication if the host's process ends.
final class VerificationPass implements ReplicaAccess {
  static final Duration SETTLE_TIME = Duration.ofSeconds(1);
  private static final Duration REQUEST_TIME_MAX = Duration.ofMillis(60);

  private final World world;
  private final int rangeRows;
  private final RandomGenerator random;
  private final SimHost host;
  private final ActorId self;
  private final @Nullable SimProcess process;
  private boolean missedAHost;

  VerificationPass(World world, SimHost host, int rangeRows, RandomGenerator random) {
    this.world = world;
    this.rangeRows = rangeRows;
    this.random = random;
    this.host = host;
    self = host.actor;
    process = host.process();
  }

  boolean missedAHost() {
    return missedAHost;
  }

  List<Difference> run(SimHost peer, VerifyOptions.Repair repair) {
    var found = new ArrayList<Difference>();
    var options = new VerifyOptions(repair, rangeRows, world.hosts.size(), SETTLE_TIME);
    var verification = new Verification(this, List.of(peer.actor), options, found::add);
    try {
      for (TableRef table : verification.listTables()) {
        verification.compare(table);
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException("the simulator never blocks", e);
    }
    return found;
  }

  @Override
  public ActorId self() {
    return self;
  }

  @Override
  public List<ActorId> peers() {
    return world.hosts.stream()
        .filter(other -> other != host && !other.isDestroyed)
        .map(other -> other.actor)
        .toList();
  }

  @Override
  public VerifyResponse ask(ActorId node, VerifyRequest request) {
    return askAll(List.of(node), request).getFirst();
  }

  /// The hosts respond one after another, all within the time of one request.
  @Override
  public List<VerifyResponse> askAll(List<ActorId> nodes, VerifyRequest request) {
    var responses = new ArrayList<VerifyResponse>();
    for (ActorId node : nodes) {
      world.run(
          SeededRandom.between(Duration.ZERO, REQUEST_TIME_MAX.dividedBy(nodes.size()), random));
      responses.add(respond(node, request));
    }
    return responses;
  }

  private VerifyResponse respond(ActorId node, VerifyRequest request) {
    SimHost target =
        world.hosts.stream()
            .filter(other -> other.actor.equals(node) && !other.isDestroyed)
            .findFirst()
            .orElse(null);
    if (host.process() != process
        || target == null
        || !target.isUp()
        || target != host && world.network.isCutEitherWay(host.index, target.index)) {
      missedAHost = true;
      return new VerifyResponse.Failed(VerifyResponse.Cause.UNREACHABLE, "no connection");
    }
    if (request instanceof VerifyRequest.Recheck
        || request instanceof VerifyRequest.Repair
            && world.worldConfig.bugInjection().dropsRepairs()) {
      return new VerifyResponse.Accepted();
    }
    VerifyResponse response = target.store.verify(request);
    Objects.requireNonNull(target.process()).publishResolutions();
    return response;
  }

  @Override
  public void pause(Duration duration) {
    world.run(duration);
  }
}
