package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.discovery.definition.Definitions;
import dev.verdigris.discovery.definition.InvalidDefinitionException;
import dev.verdigris.healthprotocol.ProbePlan;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Input;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.SwimBody;
import dev.verdigris.sim.DiscoveryInstance.Kind;
import dev.verdigris.sim.DiscoveryInstance.State;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Scripts the cases in which the product promises more than [DiscoveryOracle] demands, or which
/// random faults rarely produce. The oracle watches these runs too.
@Tag("long")
class DiscoveryScenarioTest {
  private static final int HOSTS = 5;

  private final DiscoveryCluster cluster = new DiscoveryCluster(HOSTS, 1);
  private final DiscoveryClients clients = new DiscoveryClients(cluster);
  private final List<DiscoveryHost> hosts = cluster.hosts;
  private final List<DiscoveryInstance> webs =
      hosts.stream().map(host -> add(host, DiscoveryFaults.COMMON, "web", 80)).toList();
  private final DiscoveryHost owner = hosts.getLast();
  private final DiscoveryInstance web = webs.getLast();
  private final DiscoveryInstance only = add(owner, DiscoveryFaults.RARE, "only", 90);
  private final DiscoveryOracle oracle = start();

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void instanceOfAHungHostLeavesWithinFourSeconds() {
    cluster.pause(owner, DiscoveryHost.State.HUNG, Duration.ofSeconds(30));

    assertAnswersWithin(4, web, false);
  }

  @Test
  void nodeThatReceivesNoGossipKeepsAnInstanceOnlyAsLongAsOneThatIsCutOff() {
    DiscoveryHost asker = hosts.getFirst();
    cluster.cut(hosts.subList(1, HOSTS), List.of(asker), false, false);

    observe(9 * 60);
    assertThat(hostsThatDiffer(only, true)).isEmpty();
    observe(2 * 60);
    assertThat(hostsThatDiffer(only, true)).containsExactly(asker);
  }

  @Test
  void passBringsAnInstanceBackWhileItsAgentIsDead() {
    cluster.crash(owner);
    observe(8);
    cluster.setState(web, State.FAILING);
    assertAnswersWithin(2, web, false);
    observe(40);

    cluster.setState(web, State.HEALTHY);

    assertAnswersWithin(2, web, true);
  }

  @Test
  void deadAddressStaysOutWhenItsIdMovesWhileTheDatabaseIsBusy() {
    cluster.setState(web, State.DEAD);
    observe(8);
    cluster.stallStore(owner, Duration.ofSeconds(20), false);
    DiscoveryInstance moved = add(owner, web.service, web.id, 81);

    clients.register(moved, web, () -> {});

    observe(20);
    assertAnswersWithin(2, moved, true);
  }

  @Test
  void deregistrationOutlastsTheLogWhileItsRowIsStuck() {
    cluster.setDiskFull(owner, true, false);

    clients.deregister(web, owner, () -> {});

    assertAnswersWithin(1, web, false);
    observe(16 * 60);
    assertAnswersWithin(0, web, false);
  }

  @Test
  void nodeWithAStalledDatabaseLearnsOfADeregistrationWhoseAnnouncementHasExpired() {
    pauseFirstHostWithStalledDatabase(Duration.ofMinutes(11));

    clients.deregister(web, owner, () -> {});

    observe(11 * 60 + 15);
    assertAnswersStay(20, hosts, web, false);
    assertAnswersStay(20, hosts, only, true);
  }

  @Test
  void nodeWithAStalledDatabaseLearnsOfADeregistrationWhoseOwnerHasRestarted() {
    pauseFirstHostWithStalledDatabase(Duration.ofSeconds(20));

    clients.deregister(web, owner, () -> {});
    observe(3);
    cluster.stop(owner, false, () -> cluster.start(owner));

    observe(35);
    assertAnswersStay(20, hosts, web, false);
    assertAnswersStay(20, hosts, only, true);
  }

  @Test
  void nodeThatRestartsWithAFullDiskLearnsOfAnOldDeregistrationAgain() {
    DiscoveryHost full = hosts.getFirst();
    cluster.setDiskFull(full, true, false);
    clients.deregister(web, owner, () -> {});
    observe(11 * 60);

    cluster.stop(full, false, () -> {});
    observe(1);
    cluster.start(full);

    observe(20);
    assertAnswersStay(20, hosts, web, false);
    assertAnswersStay(20, hosts, only, true);
  }

  /// Returns when peers no longer send to that host. It resumes after `remaining`, and its database
  /// a minute later.
  private void pauseFirstHostWithStalledDatabase(Duration remaining) {
    Duration pause = remaining.plusSeconds(30);
    cluster.stallStore(hosts.getFirst(), pause.plusMinutes(1), false);
    cluster.pause(hosts.getFirst(), DiscoveryHost.State.RUNNING, pause);
    observe(30);
  }

  @Test
  void nodeReturnsARegistrationWhoseAnnouncementExpiredDuringAPartition() {
    cluster.setDiskFull(hosts.getFirst(), true, false); // so that it keeps the old row
    clients.deregister(web, owner, () -> {});
    observe(2);
    Runnable heal = cluster.cut(hosts.subList(0, 1), hosts.subList(1, HOSTS), true, true);
    DiscoveryInstance moved = add(owner, web.service, web.id, 81);
    clients.register(moved, null, () -> {});
    observe(11 * 60);

    cluster.setDiskFull(hosts.getFirst(), false, false);
    heal.run();

    assertAnswersWithin(45, moved, true);
  }

  @Test
  void instanceWithAnAliasCheckStaysOutUntilItsRestartedNodeHasEvaluatedIt() {
    var alias =
        cluster.add(
            new DiscoveryInstance(
                owner, web.service, "alias", Kind.ALIAS, owner.address, 82, web.period));
    clients.register(alias, null, () -> {});
    assertAnswersWithin(2, alias, true);
    observe(2);
    cluster.powerOff(owner);
    cluster.setState(alias, State.DEAD);
    observe(10);
    clients.setMaintenance(webs.getFirst(), true, () -> {}); // a row that the owner has to fetch
    observe(2);
    cluster.setDiskFull(owner, true, false);

    cluster.start(owner);

    observe(3);
    assertAnswersWithin(0, alias, false);
  }

  @Test
  void maintenanceWithoutARowEndsAfterARestartIfPeersMissedItsEnd() {
    cluster.setDiskFull(owner, true, false);
    clients.setMaintenance(owner, true, () -> {});
    assertAnswersWithin(1, web, false);
    Runnable heal = cluster.cut(List.of(owner), hosts.subList(0, HOSTS - 1), true, true);
    clients.setMaintenance(owner, false, () -> {});
    observe(1);
    cluster.crash(owner);
    heal.run();
    cluster.setDiskFull(owner, false, false);
    observe(10);

    cluster.start(owner);

    assertAnswersWithin(5, web, true);
  }

  @Test
  void maintenanceWithoutARowLastsThroughARestart() {
    cluster.setDiskFull(owner, true, false);
    clients.setMaintenance(owner, true, () -> {});
    assertAnswersWithin(1, web, false);
    observe(5);
    cluster.crash(owner);

    cluster.start(owner);

    DiscoveryAgent peer = Objects.requireNonNull(hosts.getFirst().agent);
    assertThat(countSamples(10, () -> peer.returns(web))).isZero();
  }

  @Test
  void criticalInstanceIsDeregisteredOnceAFullDiskHasSpace() throws InvalidDefinitionException {
    Definitions expiring =
        Definitions.parseFile(
            """
            {"Name": "job", "Check": {"TTL": "1s", "DeregisterCriticalServiceAfter": "1m"}}
            """,
            false);
    DiscoveryAgent agent = Objects.requireNonNull(owner.agent);
    var _ = agent.registry.register(expiring, true);
    observe(2);
    cluster.setDiskFull(owner, true, true);
    observe(70);
    assertThat(agent.catalog.instance(owner.name, "job")).isNotNull();

    cluster.setDiskFull(owner, false, false);

    observe(3);
    assertThat(agent.catalog.instance(owner.name, "job")).isNull();
  }

  @Test
  void deregistrationAtAnotherNodeWaitsForNoDatabase() {
    hosts.forEach(host -> cluster.stallStore(host, Duration.ofSeconds(30), false));

    clients.deregister(web, hosts.getFirst(), () -> {});

    assertAnswersWithin(1, web, false);
    observe(1);
    assertThat(web.isRegistered).isFalse();
  }

  @Test
  void instanceThatWasDeregisteredDuringAPauseStaysOutWhenItsOwnerResumes() {
    cluster.pause(owner, DiscoveryHost.State.RUNNING, Duration.ofSeconds(8));
    cluster.stallStore(owner, Duration.ofSeconds(10), true);
    observe(5);
    hostsExcept(owner).forEach(host -> cluster.stallStore(host, Duration.ofSeconds(30), false));

    clients.deregister(web, hosts.getFirst(), () -> {});

    assertAnswersWithin(1, web, false);
    assertAnswersStay(15, hostsExcept(owner), web, false);
  }

  @Test
  void outdatedDeregistrationFromAcrossAPartitionHidesNothing() {
    Runnable heal = deregisterAcrossPartition();
    clients.register(web, null, () -> {});
    observe(10);
    cluster.stallStore(owner, Duration.ofSeconds(3), false);

    heal.run();

    assertAnswersStay(15, hosts.subList(1, HOSTS), web, true);
  }

  @Test
  void ownerWhoseClockIsAheadObeysADeregistrationAtAnotherNode() {
    registerWithClockAhead();

    clients.deregister(web, hosts.getFirst(), () -> {});

    assertAnswersWithin(1, web, false);
    assertAnswersStay(15, hosts, web, false);
  }

  @Test
  void ownerIgnoresAnOutdatedDeregistrationAfterItsClockIsSetBack() {
    registerWithClockAhead();
    owner.machine.shiftClock(Duration.ofHours(-1));
    clients.deregister(only, owner, () -> {}); // a commit at the time that now stands still
    observe(2);
    Runnable heal = deregisterAcrossPartition();
    clients.register(web, null, () -> {});
    observe(10);

    heal.run();

    observe(15);
    assertAnswersStay(5, hosts, web, true);
  }

  @Test
  void nodeWhoseClockIsBehindHidesAnInstanceWhoseOwnerCannotObey() {
    hosts.get(1).machine.shiftClock(Duration.ofHours(-1));
    observe(10);
    cluster.setDiskFull(owner, true, true);

    clients.deregister(web, hosts.getFirst(), () -> {});

    observe(4);
    assertAnswersStay(2, hostsExcept(owner), web, false);
  }

  private void registerWithClockAhead() {
    clients.deregister(web, owner, () -> {});
    observe(2);
    owner.machine.shiftClock(Duration.ofHours(1));
    clients.register(web, null, () -> {});
    assertAnswersWithin(5, web, true);
    observe(1);
  }

  @Test
  void lateDeregistrationHidesAnInstanceWhoseOwnerCannotObey() {
    Runnable heal = deregisterAcrossPartition();
    cluster.setDiskFull(owner, true, true);

    heal.run();

    observe(10);
    assertAnswersStay(10, hostsExcept(owner), web, false);
  }

  /// @return an action that ends the partition
  private Runnable deregisterAcrossPartition() {
    Runnable heal = cluster.cut(hosts.subList(0, 1), hosts.subList(1, HOSTS), true, true);
    observe(5);
    clients.deregister(web, hosts.getFirst(), () -> {});
    observe(10);
    return heal;
  }

  @Test
  void isolatedNodeReturnsLastKnownInstancesForTenMinutes() {
    hosts.subList(1, HOSTS).forEach(cluster::powerOff);
    observe(9 * 60);
    assertAnswersWithin(0, only, true);
    assertAnswersWithin(0, web, false);

    assertAnswersWithin(90, only, false);
  }

  @Test
  void hostWithAFlappingLinkTestsPortsBeforeItSuspectsTheirOwners() {
    DiscoveryAgent agent = Objects.requireNonNull(owner.agent);
    int flaps = 5;
    int wrongSamples = 0;
    for (int i = 0; i < flaps; i++) {
      Runnable heal = cluster.cut(List.of(owner), hosts.subList(0, HOSTS - 1), true, true);
      wrongSamples += countSamples(15, () -> agent.returns(webs.getFirst()));
      heal.run();
      // The cycle takes 7.2 s, so each flap meets the probes in another phase.
      wrongSamples += countSamples(21, () -> !agent.returns(webs.getFirst()));
    }

    assertThat(DiscoveryOracle.SAMPLE_INTERVAL.multipliedBy(wrongSamples).dividedBy(flaps))
        .isLessThan(Duration.ofMillis(2_600));
  }

  @Test
  void answersAreRightTenSecondsAfterAPartitionHeals() {
    Runnable heal = cluster.cut(hosts.subList(0, 2), hosts.subList(2, HOSTS), true, true);
    observe(13);
    cluster.setState(web, State.FAILING);
    observe(13);

    heal.run();

    observe(10);
    webs.forEach(each -> assertAnswersWithin(0, each, each != web));
  }

  @Test
  void answersAreRightTenSecondsAfterMostHostsLosePowerOrReturn() {
    List<DiscoveryHost> victims = hosts.subList(1, HOSTS);
    victims.forEach(cluster::powerOff);
    observe(10);
    webs.forEach(each -> assertAnswersWithin(0, each, !victims.contains(each.host)));
    cluster.setState(web, State.DEAD);

    victims.forEach(cluster::start);

    observe(10);
    webs.forEach(each -> assertAnswersWithin(0, each, each != web));
  }

  @Test
  void acknowledgedChangesSurviveAPowerFailure() {
    cluster.crash(owner);
    owner.syncedRegistrationFile = owner.registrationFile; // else the rows would restore it
    cluster.start(owner);
    observe(15);

    DiscoveryInstance added = add(owner, web.service, "added", 83);
    clients.register(added, null, this::restartWithSyncedFile);
    observe(15);
    assertAnswersWithin(0, added, true);

    clients.setMaintenance(web, true, this::restartWithSyncedFile);
    observe(15);
    assertAnswersWithin(0, web, false);

    clients.deregister(only, owner, this::restartWithSyncedFile);
    observe(15);
    assertAnswersWithin(0, only, false);
  }

  @Test
  void registrationFailsWhileFsyncFailsAndItsRetryIsDurable() {
    DiscoveryAgent agent = Objects.requireNonNull(owner.agent);
    agent.isSyncFailing = true;
    DiscoveryInstance added = add(owner, web.service, "added", 82);
    clients.register(added, null, this::restartWithSyncedFile);
    observe(5);
    assertThat(added.isPending).as("no attempt is acknowledged").isTrue();
    var repeated = agent.registry.register(new Definitions(added.definitions(), List.of()), true);
    observe(1);
    assertThat(repeated.exceptionNow()).hasMessageContaining("fsync failed: Input/output error");

    agent.isSyncFailing = false;
    observe(20);

    assertThat(added.isRegistered).isTrue();
    assertAnswersWithin(0, added, true);
  }

  private void restartWithSyncedFile() {
    cluster.powerOff(owner);
    owner.registrationFile = owner.syncedRegistrationFile;
    cluster.start(owner);
  }

  @Test
  void changesAreAnnouncedButNotAcknowledgedWhileASyncStalls() {
    for (DiscoveryHost each : hosts) {
      Objects.requireNonNull(each.agent).syncStalledUntilNanos =
          cluster.now() + Duration.ofSeconds(10).toNanos();
    }
    DiscoveryInstance foreign = webs.get(1);

    clients.setMaintenance(web, true, () -> {});
    assertAnswersWithin(1, web, false);
    clients.deregister(only, owner, () -> {});
    assertAnswersWithin(1, only, false);
    clients.deregister(foreign, hosts.getFirst(), () -> {});
    assertAnswersWithin(1, foreign, false);

    observe(5);
    assertThat(List.of(web, only, foreign)).allMatch(each -> each.isPending);
    observe(6);
    assertThat(List.of(web, only, foreign)).noneMatch(each -> each.isPending);
  }

  @Test
  void runningNodeStaysInTheAnswersUntilItHasRewrittenRowsThatAPeerDeleted() {
    cluster.stallStore(owner, Duration.ofSeconds(20), false);

    deleteRowsOfOwner();

    for (int second = 0; second < 30; second++) {
      observe(1);
      assertAnswersWithin(0, only, true);
    }
    assertThat(hosts.getFirst().machine.store.query("SELECT name FROM discovery_nodes"))
        .hasSize(HOSTS);
  }

  @Test
  void nodeWhoseRowsWereDeletedLeavesTheCatalogOnceItIsDown() {
    cluster.stallStore(owner, Duration.ofSeconds(20), false);
    deleteRowsOfOwner();
    observe(5);
    DiscoveryAgent peer = Objects.requireNonNull(hosts.getFirst().agent);
    assertThat(peer.catalog.node(owner.name)).isNotNull();

    cluster.powerOff(owner);

    observe(20);
    assertThat(peer.catalog.node(owner.name)).isNull();
  }

  /// A lost SYN makes a check inconclusive, and a lost response fails it.
  @ParameterizedTest
  @EnumSource(names = {"INCONCLUSIVE", "FAILED"})
  void remotelyProbedInstanceStaysWhenTheChecksOfAllProbersTimeOut(ProbePlan.Outcome outcome) {
    DiscoveryInstance remote = register(Kind.HTTP_REMOTE);
    observe(10);

    remote.peerCheckTimeout = outcome;
    cluster.after(Duration.ofSeconds(3), () -> remote.peerCheckTimeout = null);

    assertAnswersStay(10, hosts, remote, true);
  }

  @Test
  void firstAnswerOfARestartedNodeHasItsOwnInstances() {
    cluster.checkDurationMax = Duration.ofMillis(400);
    cluster.crash(owner); // and back before a peer notices, so that none confirms an instance

    cluster.start(owner);

    DiscoveryAgent agent = Objects.requireNonNull(owner.agent);
    for (int millis = 0; millis < 5_000 && !agent.catalog.isReady(); millis++) {
      cluster.world.run(Duration.ofMillis(1));
    }
    assertThat(List.of(web, only)).allMatch(agent::returns);
  }

  @Test
  void oldAddressOfAMovedInstanceStaysOutWhenItsOwnerRestarts() {
    cluster.setDiskFull(hosts.getFirst(), true, false); // so that it keeps the old row
    clients.register(add(owner, web.service, web.id, 81), web, () -> {});
    assertAnswersWithin(2, web, false);
    observe(5);

    cluster.stop(owner, false, () -> cluster.start(owner));

    assertAnswersStay(20, hosts.subList(0, 1), web, false);
  }

  @Test
  void proberThatResumesDoesNotBringBackAnInstanceThatHasHungMeanwhile() {
    DiscoveryHost prober = firstProberOfOwner();
    cluster.crash(owner);
    observe(10);
    cluster.pause(prober, DiscoveryHost.State.OFF, Duration.ofSeconds(20));
    observe(10);

    cluster.setState(web, State.HUNG);

    assertAnswersWithin(5, web, false);
    assertAnswersStay(20, hostsExcept(owner, prober), web, false);
  }

  @Test
  void instanceThatRecoversStaysOutAtANodeThatCannotReachItsHost() {
    List<DiscoveryHost> severed = hosts.subList(0, 1);
    cluster.cut(severed, List.of(owner), true, true);
    observe(15);
    cluster.setState(web, State.FAILING);
    observe(5);

    cluster.setState(web, State.HEALTHY);

    assertAnswersStay(10, severed, web, false);
  }

  @Test
  void nodeThatCannotSendLeavesOutTheInstancesOfAnOwnerThatRefutesItsSuspicion() {
    DiscoveryHost mute = hosts.getFirst();
    cluster.cut(List.of(mute), hostsExcept(mute), false, true);
    observe(5); // the owner is suspected, but not yet down
    assertAnswersStay(1, List.of(mute), web, false);

    Identity from = Objects.requireNonNull(owner.agent).process.self();
    var refutation =
        new Message.SwimPacket(
            from, 1, mute.machine.actor, mute.machine.address, new SwimBody.Gossip(), List.of());
    cluster.world.send(owner.machine, mute.machine.address, refutation, false, 0);

    assertAnswersStay(15, List.of(mute), web, false);
  }

  /// The node's probes are nine seconds apart by then, so the cases differ in their phase.
  @ParameterizedTest
  @ValueSource(ints = {51, 54, 57})
  void nodeThatCannotSendLeavesOutTheInstancesOfAnOwnerThatRejoins(int secondsBeforeRejoin) {
    DiscoveryHost mute = hosts.getFirst();
    cluster.cut(List.of(mute), hostsExcept(mute), false, true);
    observe(secondsBeforeRejoin); // the owner is down

    Objects.requireNonNull(owner.agent).process.handle(new Input.Rejoin());

    assertAnswersStay(30, List.of(mute), web, false);
  }

  /// The other node restarts first, because one that has seen the outage begin has dropped the
  /// instance for good.
  @Test
  void restartedProberGrantsALongSilentOwnerNoNewGracePeriod() {
    DiscoveryInstance secret = register(Kind.HTTP_SECRET);
    DiscoveryHost prober = firstProberOfOwner();
    DiscoveryHost other = hostsExcept(owner, prober).getFirst();
    observe(60); // so that the prober has stored the owner as alive
    cluster.crash(prober);
    cluster.crash(owner);
    observe(70);
    cluster.crash(other);
    cluster.start(other);
    observe(15);

    cluster.start(prober);

    assertAnswersStay(20, List.of(other), secret, false);
  }

  /// The members return in another order each time.
  @Test
  void lastKnownInstanceAndItsHostStayWhileAPartitionHeals() {
    DiscoveryAgent agent = Objects.requireNonNull(hosts.getFirst().agent);
    for (int partition = 0; partition < 4; partition++) {
      isolateFirstHost().run();

      for (int millis = 0; millis < 10_000; millis += 2) {
        cluster.world.run(Duration.ofMillis(2));
        assertThat(agent.returns(only)).as("after %d ms", millis).isTrue();
        assertThat(agent.registry.hosts().all().values())
            .allMatch(each -> each.isRoutable() || each.isLastKnown());
      }
      observe(20);
    }
  }

  @Test
  void lastKnownInstanceOfADeadHostLeavesAfterThePartition() {
    Runnable heal = isolateFirstHost();
    cluster.powerOff(owner);
    observe(10);

    heal.run();

    assertAnswersWithin(12, only, false);
  }

  @Test
  void lastKnownInstanceThatHasFailedLeavesWhenItsOwnerReturns() {
    Runnable heal = isolateFirstHost();
    cluster.setState(only, State.FAILING);
    observe(5);

    heal.run();

    assertAnswersWithin(3, only, false);
  }

  @Test
  void lastKnownInstanceOfACrashedAgentStaysWhilePeersConfirmIt() {
    Runnable heal = isolateFirstHost();
    cluster.crash(owner);
    observe(10);

    heal.run();

    assertAnswersStay(30, hosts, only, true);
    DiscoveryAgent agent = Objects.requireNonNull(hosts.getFirst().agent);
    assertThat(
            agent
                .registry
                .health()
                .explainExceptions(agent.catalog.service(only.service), List::of))
        .singleElement()
        .matches(each -> each.evidence().equals("last_known") && !each.instance().isUnsupervised());
    cluster.setState(only, State.DEAD);
    assertAnswersWithin(4, only, false);
  }

  /// Returns the action that heals the partition.
  private Runnable isolateFirstHost() {
    Runnable heal = cluster.cut(hosts.subList(0, 1), hosts.subList(1, HOSTS), true, true);
    observe(30);
    return heal;
  }

  /// Registers another instance with the owner, and waits until all nodes return it.
  private DiscoveryInstance register(Kind kind) {
    DiscoveryInstance instance =
        cluster.add(
            new DiscoveryInstance(
                owner, web.service, "extra", kind, owner.address, 84, web.period));
    clients.register(instance, null, () -> {});
    assertAnswersWithin(3, instance, true);
    return instance;
  }

  /// Returns the owner's successor in the order of actor IDs.
  private DiscoveryHost firstProberOfOwner() {
    List<DiscoveryHost> ring =
        hosts.stream().sorted(Comparator.comparing(host -> host.machine.actor)).toList();
    return ring.get((ring.indexOf(owner) + 1) % HOSTS);
  }

  private List<DiscoveryHost> hostsExcept(DiscoveryHost... excluded) {
    return hosts.stream().filter(host -> !List.of(excluded).contains(host)).toList();
  }

  /// Asserts that some hosts return an instance all the time, or never.
  private void assertAnswersStay(
      int seconds, List<DiscoveryHost> askers, DiscoveryInstance instance, boolean isReturned) {
    long end = cluster.now() + Duration.ofSeconds(seconds).toNanos();
    while (cluster.now() < end) {
      oracle.observe(DiscoveryOracle.SAMPLE_INTERVAL);
      assertThat(hostsThatDiffer(instance, isReturned))
          .as(() ->
              "hosts that differ on " + instance + oracle.history(askers.getFirst(), instance))
          .doesNotContainAnyElementsOf(askers);
    }
  }

  /// Writes what arrives from a site that has been cut off for longer than failed nodes are kept.
  private void deleteRowsOfOwner() {
    var _ =
        Objects.requireNonNull(hosts.getFirst().agent)
            .write(
                Duration.ofSeconds(1),
                rows -> {
                  rows.deleteNode(owner.name);
                  return true;
                });
  }

  private DiscoveryInstance add(DiscoveryHost host, String service, String id, int port) {
    return cluster.add(
        new DiscoveryInstance(
            host, service, id, Kind.HTTP, host.address, port, Duration.ofSeconds(1)));
  }

  private DiscoveryOracle start() {
    hosts.forEach(cluster::start);
    cluster.instances.forEach(each -> clients.register(each, null, () -> {}));
    return DiscoveryRun.settle(cluster, clients);
  }

  private void observe(int seconds) {
    oracle.observe(Duration.ofSeconds(seconds));
  }

  private int countSamples(int samples, BooleanSupplier condition) {
    int count = 0;
    for (int i = 0; i < samples; i++) {
      oracle.observe(DiscoveryOracle.SAMPLE_INTERVAL);
      count += condition.getAsBoolean() ? 1 : 0;
    }
    return count;
  }

  /// Waits until all running agents return an instance, or until none does.
  private void assertAnswersWithin(int seconds, DiscoveryInstance instance, boolean isReturned) {
    long end = cluster.now() + Duration.ofSeconds(seconds).toNanos();
    while (cluster.now() < end && !hostsThatDiffer(instance, isReturned).isEmpty()) {
      oracle.observe(DiscoveryOracle.SAMPLE_INTERVAL);
    }
    assertThat(hostsThatDiffer(instance, isReturned))
        .as(() ->
            "hosts that "
                + (isReturned ? "leave out " : "return ")
                + instance
                + oracle.history(hosts.getFirst(), instance))
        .isEmpty();
  }

  private List<DiscoveryHost> hostsThatDiffer(DiscoveryInstance instance, boolean isReturned) {
    return hosts.stream()
        .filter(host -> {
          DiscoveryAgent agent = cluster.runningAgent(host);
          return agent != null && agent.catalog.isReady() && agent.returns(instance) != isReturned;
        })
        .toList();
  }
}
