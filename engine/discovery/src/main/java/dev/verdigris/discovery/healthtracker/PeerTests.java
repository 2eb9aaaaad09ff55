package dev.verdigris.discovery.healthtracker;

import dev.verdigris.discovery.definition.Probe;
import dev.verdigris.discovery.definition.SharedChecks;
import dev.verdigris.discovery.environment.Probes;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.healthprotocol.HealthEffect;
import dev.verdigris.healthprotocol.ProbePlan;
import dev.verdigris.healthprotocol.ProbePlan.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The tests that other nodes can run on one instance.
///
/// @param address the instance's address or, if it has none, its node's
/// @param isComplete whether `probes` lacks none of the checks that peers have to pass
record PeerTests(Service service, String address, List<Probe.Periodic> probes, boolean isComplete) {
  private static final Probe.Schedule ROW_SCHEDULE =
      new Probe.Schedule(Duration.ofSeconds(10), Duration.ofSeconds(10));

  /// The row of a query has no check, so peers test it as if it had a TCP check. That also detects a hung host.
  static PeerTests ofRow(Service service, String address) {
    return new PeerTests(
        service,
        address,
        service.port() == 0
            ? List.of()
            : List.of(new Probe.Tcp(ROW_SCHEDULE, address, service.port(), null)),
        true);
  }

  static PeerTests of(Service service, String address, List<Check> checks) {
    List<Check> own = checks.stream().filter(each -> !each.isMaintenance()).toList();
    List<Probe.Periodic> probes =
        own.stream()
            .flatMap(
                each -> Stream.ofNullable(SharedChecks.expand(each.peerProbe(), service, address)))
            .toList();
    return new PeerTests(service, address, probes, probes.size() == own.size());
  }

  ProbePlan plan() {
    return new ProbePlan(
        service.endpointHash(),
        probes.stream()
            .map(each -> new ProbePlan.Check(each.schedule().interval(), isPortTest(each)))
            .toList(),
        isComplete);
  }

  private static boolean isPortTest(Probe.Periodic probe) {
    return probe instanceof Probe.Tcp tcp && tcp.tls() == null;
  }

  /// Returns the ports of which one must be open. The first check's port counts too, because an
  /// instance may have no port, or serve UDP on it.
  List<Integer> ports() {
    int own = service.port();
    int checked =
        isComplete && !probes.isEmpty() ? SharedChecks.targetOf(probes.getFirst()).getPort() : 0;
    if (checked == 0 || checked == own) {
      return own == 0 ? List.of() : List.of(own);
    }
    return own == 0 ? List.of(checked) : List.of(own, checked);
  }

  /// Starts a run of a check, whose outcome may arrive on any thread.
  void start(HealthEffect.RunCheck run, Probes network, Consumer<Outcome> onResult) {
    if (run.index() >= probes.size()) { // the rows have changed since the plan was made
      onResult.accept(Outcome.INCONCLUSIVE);
      return;
    }
    Probe.Periodic probe = probes.get(run.index());
    int port = SharedChecks.targetOf(probe).getPort();
    if (run.isThorough() || !isPortTest(probe)) {
      network.runPeerCheck(probe, address, run.isOwnerOnLoopback(), onResult);
    } else if (ports().equals(List.of(port))) {
      onResult.accept(Outcome.PASSED); // checks run only while that port is open
    } else {
      network.testPort(
          address,
          port,
          run.isOwnerOnLoopback(),
          isOpen -> onResult.accept(isOpen ? Outcome.PASSED : Outcome.INCONCLUSIVE));
    }
  }
}
