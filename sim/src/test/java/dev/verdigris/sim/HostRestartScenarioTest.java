package dev.verdigris.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.discovery.hosts.Host;
import dev.verdigris.discovery.hosts.Host.State;
import dev.verdigris.sim.DiscoveryInstance.Kind;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a node still knows about a host after its own restart, and what it concludes from that host's reboot.
@Tag("long")
class HostRestartScenarioTest {
  private final DiscoveryCluster cluster = new DiscoveryCluster(5, 1);
  private final DiscoveryClients clients = new DiscoveryClients(cluster);
  private final List<DiscoveryHost> ring =
      cluster.hosts.stream()
          .sorted((one, other) -> one.machine.actor.compareTo(other.machine.actor))
          .toList();
  private final DiscoveryHost owner = ring.getFirst();

  /// It is no prober of the owner.
  private final DiscoveryHost observer = ring.getLast();

  @AfterEach
  void close() {
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void firstAgentToReturnKeepsTheOthersForTheRestOfTheirTime(boolean hasDiscovery) {
    start(hasDiscovery);
    ring.subList(0, 4).forEach(each -> cluster.stop(each, false, () -> {}));
    run(300);

    cluster.stop(observer, false, () -> cluster.start(observer));
    run(1);

    assertStays(290, () -> agent().view().all().values().stream().allMatch(Host::isRoutable));
    run(15);
    assertThat(view().state()).isEqualTo(State.DOWN);
  }

  @Test
  void restartKeepsTheVerdictOnEachInstanceOfASilentHost() {
    DiscoveryInstance running = add("running", Kind.HTTP, 80);
    DiscoveryInstance row = add("row", Kind.ROW, 81);
    DiscoveryInstance dropped = add("dropped", Kind.ROW, 82);
    start(true);
    ring.subList(0, 4).forEach(cluster::crash);
    cluster.setState(dropped, DiscoveryInstance.State.DEAD);
    run(20);
    cluster.setState(dropped, DiscoveryInstance.State.REPLACED);

    restartObserver();
    run(4);

    assertStays(
        30, () -> agent().returns(running) && agent().returns(row) && !agent().returns(dropped));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void deadHostStaysDownAlthoughTheStoredMembersHaveItAsAlive(boolean hasDiscovery) {
    start(hasDiscovery);
    run(50); // past the first save of the members
    ring.subList(0, 4).forEach(cluster::crash);
    run(20);
    cluster.start(owner);
    cluster.stop(observer, false, () -> cluster.start(observer));
    run(20);
    cluster.powerOff(owner);
    run(15);
    cluster.powerOn(owner);

    restartObserver();

    assertStays(30, () -> !view().isRoutable());
    cluster.start(owner);
    run(5);
    assertThat(view().state()).isEqualTo(State.ALIVE);
  }

  @Test
  void rowThatIsLeftOutDoesNotFollowItsHostWhenItsOnlyProberWithdraws() {
    DiscoveryInstance row = add("row", Kind.ROW, 80);
    observer.hasSqlServices = true;
    ring.forEach(cluster::start);
    clients.register(row, null, () -> {});
    var _ = DiscoveryRun.settle(cluster, clients);
    cluster.stop(ring.get(1), false, () -> {});
    run(10);
    cluster.crash(owner);
    cluster.setState(row, DiscoveryInstance.State.DEAD);
    run(10);

    cluster.start(ring.get(1));

    assertStays(10, () -> !serves(observer, row));
  }

  @Test
  void instanceIsKeptAlthoughItsAgentReturnsAndStopsBeforeThisNodeHasLoadedIt() {
    DiscoveryInstance row = add("row", Kind.ROW, 80);
    start(true);
    ring.subList(0, 4).forEach(each -> cluster.stop(each, false, () -> {}));
    run(5);
    cluster.crash(observer);
    cluster.start(owner);
    run(5);

    cluster.start(observer);
    cluster.stallStore(observer, Duration.ofSeconds(5), false); // so that it cannot catch up
    run(1);
    cluster.stop(owner, false, () -> {});
    run(5); // It serves when its database responds again.

    assertStays(10, () -> serves(observer, row));
  }

  @Test
  void isolatedNodeKeepsItsLastKnownHostsAcrossARestart() {
    start(true);
    var _ = cluster.cut(List.of(observer), ring.subList(0, 4), true, true);
    run(70);

    restartObserver();

    assertStays(30, () -> view().isLastKnown());
  }

  @Test
  void hostThatHasLeftStaysOutAcrossARestart() {
    start(true);
    cluster.stop(owner, true, () -> {});
    run(90);

    restartObserver();

    assertStays(30, () -> view().state() == State.LEFT);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void rowReturnsAfterARebootOnlyWhenItsPortIsOpen(boolean isNewActor) {
    DiscoveryInstance row = add("row", Kind.ROW, 80);
    start(true);
    cluster.powerOff(owner);
    cluster.setState(row, DiscoveryInstance.State.DEAD);
    if (isNewActor) {
      cluster.endActor(owner);
    }
    run(10);

    cluster.start(owner);

    assertStays(20, () -> !serves(observer, row) && !serves(owner, row));
    assertThat(view().isRoutable()).isTrue();
    long connections = agent().probes.connections;
    run(10);
    assertThat(agent().probes.connections).as("tests besides the probers'").isEqualTo(connections);
    restartObserver();
    assertStays(20, () -> !serves(observer, row));
    cluster.setState(row, DiscoveryInstance.State.HEALTHY);
    run(2);
    assertThat(agent().returns(row)).isTrue();
  }

  @Test
  void nodeThatWasStoppedNoticesTheRebootOfAHostThatIsANewActorNow() {
    DiscoveryInstance row = add("row", Kind.ROW, 80);
    start(true);
    cluster.crash(observer);
    cluster.powerOff(owner);
    cluster.setState(row, DiscoveryInstance.State.DEAD);
    cluster.endActor(owner);
    run(10);
    cluster.start(owner);
    run(20);

    cluster.start(observer);

    assertStays(20, () -> !serves(observer, row));
    assertThat(view().isRoutable()).isTrue();
  }

  @Test
  void rowThatPeersCannotReachReturnsWithItsAgentButAfterARebootOnlyInTheEnd() {
    DiscoveryInstance row = add("row", Kind.ROW, 80);
    row.isFirewalled = true;
    start(true);
    cluster.crash(owner);
    run(10);
    cluster.start(owner);
    run(2);
    assertThat(agent().returns(row)).isTrue();

    cluster.powerOff(owner);
    run(10);
    cluster.start(owner);

    assertStays(590, () -> !serves(observer, row));
    run(20);
    assertThat(agent().returns(row)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void rebootedHostIsNeverRoutableWithItsOldBootId(boolean hasDiscovery) {
    start(hasDiscovery);
    String before = requireNonNull(view().bootId());
    cluster.powerOff(owner);
    cluster.endActor(owner);
    run(10);

    cluster.start(owner);

    assertStays(10, () -> !view().isRoutable() || !before.equals(view().bootId()));
    assertThat(view().bootId()).isEqualTo(requireNonNull(owner.agent).bootId());
    assertThat(view().isRoutable()).isTrue();
  }

  @Test
  void registeredInstanceOutlivesItsAgentAlthoughTheNextNodesHaveNoCatalog() {
    DiscoveryInstance instance = add("web", Kind.HTTP, 80);
    ring.subList(1, 4).forEach(each -> each.hasDiscovery = false);
    startAll();

    cluster.crash(owner);

    assertStays(60, () -> agent().returns(instance));
  }

  @Test
  void quietClusterWithoutDiscoverySendsNoHealthDatagram() {
    start(false);
    run(30);
    long before = cluster.datagrams;

    run(900);

    assertThat(cluster.datagrams).isEqualTo(before);
  }

  private DiscoveryInstance add(String id, Kind kind, int port) {
    return cluster.add(
        new DiscoveryInstance(owner, "shop", id, kind, owner.address, port, Duration.ofSeconds(1)));
  }

  private void start(boolean hasDiscovery) {
    ring.forEach(each -> each.hasDiscovery = hasDiscovery);
    startAll();
  }

  private void startAll() {
    ring.forEach(each -> each.hasSqlServices = true);
    ring.forEach(cluster::start);
    cluster.instances.forEach(each -> clients.register(each, null, () -> {}));
    var _ = DiscoveryRun.settle(cluster, clients);
    run(10); // probers that have just joined are on probation
  }

  private static boolean serves(DiscoveryHost asker, DiscoveryInstance instance) {
    DiscoveryAgent agent = requireNonNull(asker.agent);
    return agent.isServing() && agent.returns(instance);
  }

  private void restartObserver() {
    cluster.crash(observer);
    cluster.start(observer);
  }

  private DiscoveryAgent agent() {
    return requireNonNull(observer.agent);
  }

  private Host view() {
    return requireNonNull(agent().view().find(owner.nameAt(observer)));
  }

  private void run(int seconds) {
    cluster.world.run(Duration.ofSeconds(seconds));
    assertThat(cluster.bugs).isEmpty();
  }

  private void assertStays(int seconds, BooleanSupplier condition) {
    for (int millis = 0; millis < 1_000 * seconds; millis += 20) {
      assertThat(condition.getAsBoolean()).as("after %d ms, with %s", millis, view()).isTrue();
      cluster.world.run(Duration.ofMillis(20));
    }
    assertThat(cluster.bugs).isEmpty();
  }
}
