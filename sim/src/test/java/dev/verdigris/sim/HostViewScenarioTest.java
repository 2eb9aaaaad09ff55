package dev.verdigris.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.discovery.hosts.Host;
import dev.verdigris.discovery.hosts.Host.State;
import dev.verdigris.sim.DiscoveryInstance.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Scripts the cases in which the view of hosts and the rows of queries promise more than [DiscoveryOracle]
/// demands. No host has a registered instance, and the observer is not a prober of the owner.
@Tag("long")
class HostViewScenarioTest {
  private final DiscoveryCluster cluster = new DiscoveryCluster(6, 1);
  private final DiscoveryClients clients = new DiscoveryClients(cluster);
  private final List<DiscoveryHost> ring =
      cluster.hosts.stream()
          .sorted((one, other) -> one.machine.actor.compareTo(other.machine.actor))
          .toList();
  private final DiscoveryHost owner = ring.getFirst();
  private final DiscoveryHost observer = ring.getLast();
  private final DiscoveryInstance first = addRow("first", 80);
  private final DiscoveryInstance second = addRow("second", 81);

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void deadHostAndItsRowsLeaveWithinFourSeconds() {
    start(true);

    cluster.powerOff(owner);

    run(4);
    assertThat(view().state()).isEqualTo(State.DOWN);
    assertThat(agent().lookUp(first.service)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void crashedAgentKeepsItsHostForTheStatedTimeWhetherOrNotItsProbersTestIt(boolean doTest) {
    start(true);
    if (!doTest) {
      ring.subList(1, 4).forEach(prober -> cluster.silentProbers.add(prober.machine.actor));
    }

    cluster.crash(owner);

    assertStays(590, Host::isRoutable);
    assertThat(view().state()).isEqualTo(State.UNSUPERVISED);
    run(20);
    assertThat(view().state()).isEqualTo(State.DOWN);
  }

  @Test
  void crashOfAllOtherAgentsTakesNoHostOrRowOut() {
    start(true);

    ring.stream().filter(each -> each != observer).forEach(cluster::crash);

    assertStays(
        120,
        _ ->
            agent().returns(first)
                && agent().registry.hosts().all().values().stream().allMatch(Host::isRoutable));
  }

  @Test
  void hostThatHasGoneSilentDoesNotReturnWithAnotherMachineAtItsAddress() {
    start(true);
    cluster.powerOff(owner);
    run(10);

    owner.state = DiscoveryHost.State.RUNNING;
    cluster.stop(observer, false, () -> cluster.start(observer));
    run(1);

    assertStays(30, host -> !host.isRoutable());
  }

  @Test
  void hostThatHasLeftIsNotRoutableAlthoughItRuns() {
    start(true);

    cluster.stop(owner, true, () -> {});

    run(1);
    assertThat(view().state()).isEqualTo(State.LEFT);
    assertThat(agent().lookUp(first.service)).isEmpty();
  }

  @Test
  void isolatedNodeKeepsTheOthersAsLastKnownExceptInMaintenance() {
    start(true);
    DiscoveryHost drained = ring.get(1);
    clients.setMaintenance(drained, true, () -> {});
    run(2);

    var _ = cluster.cut(List.of(observer), ring.subList(0, 5), true, true);

    run(20);
    assertThat(agent().registry.hosts().all().values())
        .allMatch(each -> each.isRoutable() == each.isSelf())
        .allMatch(
            each -> each.isLastKnown() == !(each.isSelf() || each.name().equals(drained.name)));
  }

  @Test
  void quietClusterAndOwnRestartOrPauseChangeNoRow() {
    start(true);
    run(10);
    Map<String, Host> before = agent().registry.hosts().all();

    cluster.stop(observer, false, () -> cluster.start(observer));
    run(1);
    assertStays(30, _ -> agent().registry.hosts().all().equals(before));
    cluster.pause(observer, DiscoveryHost.State.OFF, Duration.ofSeconds(20));
    assertStays(60, _ -> agent().registry.hosts().all().equals(before));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void rowLeavesWithItsPortWhileItsAgentIsDownWhetherOrNotTheProbersKnowIt(boolean doAllKnowIt) {
    start(doAllKnowIt);
    cluster.crash(owner);
    assertStays(20, _ -> agent().returns(first) && agent().returns(second));

    cluster.setState(first, DiscoveryInstance.State.DEAD);

    run(3);
    assertStays(
        20, host -> host.isRoutable() && !agent().returns(first) && agent().returns(second));
  }

  @Test
  void rowsOfAHungHostLeaveWithinSixSeconds() {
    start(true);

    cluster.pause(owner, DiscoveryHost.State.HUNG, Duration.ofSeconds(30));

    run(6);
    assertStays(20, _ -> agent().lookUp(first.service).isEmpty());
  }

  private DiscoveryInstance addRow(String id, int port) {
    return cluster.add(
        new DiscoveryInstance(owner, "shop", id, Kind.ROW, owner.address, port, Duration.ZERO));
  }

  private void start(boolean doAllServeRows) {
    ring.forEach(each -> each.hasSqlServices = doAllServeRows || each == observer);
    ring.forEach(cluster::start);
    cluster.instances.forEach(each -> clients.register(each, null, () -> {}));
    var _ = DiscoveryRun.settle(cluster, clients);
    run(10); // probers that have just joined are on probation
  }

  private DiscoveryAgent agent() {
    return requireNonNull(observer.agent);
  }

  private Host view() {
    return requireNonNull(agent().registry.hosts().find(owner.name));
  }

  private void run(int seconds) {
    cluster.world.run(Duration.ofSeconds(seconds));
    assertThat(cluster.bugs).isEmpty();
  }

  private void assertStays(int seconds, Predicate<Host> condition) {
    for (int tenths = 0; tenths < 10 * seconds; tenths++) {
      assertThat(view()).as("after %d ms", 100 * tenths).matches(condition);
      cluster.world.run(Duration.ofMillis(100));
    }
    assertThat(cluster.bugs).isEmpty();
  }
}
