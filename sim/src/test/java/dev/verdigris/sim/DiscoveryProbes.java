package dev.verdigris.sim;

import dev.verdigris.discovery.definition.Probe;
import dev.verdigris.discovery.environment.Probes;
import dev.verdigris.discovery.model.ProbeResult;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.healthprotocol.HealthProtocol;
import dev.verdigris.healthprotocol.ProbePlan;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.sim.DiscoveryInstance.State;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Answers one agent's probes from the true state of the applications and the network.
final class DiscoveryProbes implements Probes {
  private static final Duration ROUND_TRIP = Duration.ofMillis(2);

  /// TCP repeats a lost SYN after this time.
  private static final Duration RETRANSMISSION = Duration.ofSeconds(1);

  /// How long a peer's TCP check waits for a sign of the application.
  private static final Duration APPLICATION_WAIT = Duration.ofSeconds(2);

  /// @param name the ID of the instance that must answer; null if any application may
  private record Target(String host, int port, @Nullable String name) {
    static Target of(Probe.Periodic probe) {
      return switch (probe) {
        case Probe.Http http ->
            new Target(
                http.url().getHost(), http.url().getPort(), http.url().getPath().substring(1));
        case Probe.Grpc grpc -> new Target(grpc.host(), grpc.port(), grpc.service());
        case Probe.Tcp tcp -> new Target(tcp.host(), tcp.port(), null);
        case Probe.Script(_, var words) ->
            new Target(words.get(1), Integer.parseInt(words.get(2)), words.get(3));
      };
    }
  }

  /// The connections that this agent has attempted to instances of other nodes.
  long connections;

  private final DiscoveryCluster cluster;
  private final DiscoveryHost host;
  private final DiscoveryQueue queue;

  DiscoveryProbes(DiscoveryCluster cluster, DiscoveryHost host, DiscoveryQueue queue) {
    this.cluster = cluster;
    this.host = host;
    this.queue = queue;
  }

  @Override
  public Runnable start(Probe.Periodic probe, Consumer<ProbeResult> onResult) {
    var isStopped = new AtomicBoolean();
    queue.execute(() -> runOwnCheck(probe.schedule(), Target.of(probe), isStopped, onResult));
    return () -> isStopped.set(true);
  }

  private void runOwnCheck(
      Probe.Schedule times,
      Target target,
      AtomicBoolean isStopped,
      Consumer<ProbeResult> onResult) {
    if (isStopped.get()) {
      return;
    }
    String address = target.host.equals("127.0.0.1") ? host.address : target.host;
    State state =
        stateAt(address, target.port % DiscoveryInstance.PRIVATE_PORT_OFFSET, target.name);
    boolean isPassing = target.name == null ? state != State.DEAD : state == State.HEALTHY;
    after(
        !isPassing && state == State.HUNG ? times.timeout() : cluster.checkDuration(),
        () -> {
          onResult.accept(
              new ProbeResult(isPassing ? Status.PASSING : Status.CRITICAL, state.name(), ""));
          after(times.interval(), () -> runOwnCheck(times, target, isStopped, onResult));
        });
  }

  @Override
  public boolean mayProbe(String address, boolean isOwnerOnLoopback) {
    return !address.startsWith("127.");
  }

  @Override
  public void testPort(
      String address, int port, boolean isOwnerOnLoopback, Consumer<Boolean> onResult) {
    connections++;
    cluster.thresholds.onPortTest(host, cluster.now());
    if (sendSyn(address, port, false)) {
      boolean isOpen = stateAt(address, port, null) != State.DEAD;
      after(ROUND_TRIP, () -> onResult.accept(isOpen));
    } else {
      after(HealthProtocol.PROBE_TIMEOUT, () -> onResult.accept(false));
    }
  }

  @Override
  public void testHost(NodeAddress gossip, Consumer<Boolean> onResult) {

    connections++;
    cluster.thresholds.onPortTest(host, cluster.now());
    DiscoveryHost other = cluster.hostAt(gossip);
    boolean isAnswered =
        cluster.reachesGossipPort(host, other)
            && !cluster.isLost(host, other)
            && !cluster.isLost(other, host);
    if (cluster.traffic != null) {
      cluster.traffic.onProbe(host, other, isAnswered, false);
    }
    after(
        isAnswered ? ROUND_TRIP : HealthProtocol.PROBE_TIMEOUT, () -> onResult.accept(isAnswered));
  }

  @Override
  public void runPeerCheck(
      Probe.Periodic probe,
      String address,
      boolean isOwnerOnLoopback,
      Consumer<ProbePlan.Outcome> onResult) {
    if (probe instanceof Probe.Script
        || (probe instanceof Probe.Http http && !http.headers().isEmpty())) {
      cluster.bugs.add(
          new AssertionError(host + " runs a check that its owner must not share: " + probe));
    }
    connections++;
    Target target = Target.of(probe);
    DiscoveryInstance listener = cluster.listenerAt(address, target.port);
    ProbePlan.Outcome timedOut = listener == null ? null : listener.peerCheckTimeout;
    if (timedOut != null) {
      after(probe.schedule().timeout(), () -> onResult.accept(timedOut));
    } else {
      connect(target, address, probe.schedule().timeout(), onResult);
    }
  }

  private void connect(
      Target target, String address, Duration timeout, Consumer<ProbePlan.Outcome> onResult) {
    if (!sendSyn(address, target.port, true)) {
      if (timeout.compareTo(RETRANSMISSION) > 0) {
        after(
            RETRANSMISSION,
            () -> connect(target, address, timeout.minus(RETRANSMISSION), onResult));
      } else {
        after(timeout, () -> onResult.accept(ProbePlan.Outcome.INCONCLUSIVE));
      }
      return;
    }
    State state = stateAt(address, target.port, target.name);
    boolean isTcp = target.name == null;
    ProbePlan.Outcome outcome =
        switch (state) {
          case HEALTHY -> ProbePlan.Outcome.PASSED;
          case FAILING -> isTcp ? ProbePlan.Outcome.PASSED : ProbePlan.Outcome.FAILED;
          case REPLACED -> isTcp ? ProbePlan.Outcome.PASSED : ProbePlan.Outcome.INCONCLUSIVE;
          case HUNG -> ProbePlan.Outcome.FAILED;
          case DEAD -> ProbePlan.Outcome.INCONCLUSIVE;
        };
    Duration wait = isTcp ? APPLICATION_WAIT : timeout;
    after(state == State.HUNG ? wait : cluster.checkDuration(), () -> onResult.accept(outcome));
  }

  /// Returns whether the SYN is answered.
  private boolean sendSyn(String address, int port, boolean isCheck) {
    DiscoveryInstance listener =
        cluster.listenerAt(address, port % DiscoveryInstance.PRIVATE_PORT_OFFSET);
    boolean isAnswered =
        listener != null
            && cluster.canConnect(host, listener)
            && !cluster.isLost(host, listener.host)
            && !cluster.isLost(listener.host, host);
    if (listener != null && cluster.traffic != null) {
      cluster.traffic.onProbe(host, listener.host, isAnswered, isCheck);
    }
    return isAnswered;
  }

  private State stateAt(String address, int port, @Nullable String name) {
    DiscoveryInstance listener = cluster.listenerAt(address, port);
    if (listener == null || listener.state == State.DEAD) {
      return State.DEAD;
    }
    if (listener.host.state == DiscoveryHost.State.HUNG || listener.state == State.HUNG) {
      return State.HUNG;
    }
    return name == null || name.equals(listener.id) ? listener.state : State.REPLACED;
  }

  private void after(Duration delay, Runnable task) {
    var _ = queue.schedule(delay, task);
  }
}
