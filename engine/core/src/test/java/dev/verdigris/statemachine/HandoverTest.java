package dev.verdigris.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.Epoch;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Input;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.ProgressBody;
import dev.verdigris.protocol.WaitGoal;
import dev.verdigris.statemachine.TestCluster.Host;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// When the stop of a node counts as safe.
class HandoverTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(35);

  private final TestCluster cluster = new TestCluster(3, 1, ProtocolConfig.DEFAULT);
  private final Host a = cluster.hosts.get(0);
  private final Host b = cluster.hosts.get(1);
  private final Host c = cluster.hosts.get(2);
  private final Map<Host, Boolean> results = new HashMap<>();

  /// Leaves a write of `a` on `a` and `b`, while `c` cannot store anything.
  @BeforeEach
  void writeWhileOneNodeIsBehind() {
    cluster.observer =
        (host, effect) -> {
          if (effect instanceof Effect.WaitEnded ended) {
            results.put(host, ended.isSatisfied());
          }
        };
    cluster.startAll();
    cluster.runUntil(cluster::isFullyConnected, TIMEOUT);
    c.appliesFail = true;
    a.commit(1);
    cluster.run(Duration.ofMinutes(1));
  }

  @Test
  void stopIsSafeAfterOneRoundTripIfAPeerIsCurrent() {
    beginStop(a);

    assertThat(awaitResult(a)).isLessThan(Duration.ofMillis(20));
    assertThat(results).containsEntry(a, true);
  }

  @Test
  void peerThatHasLeftNoLongerConfirms() {
    retire(b);

    assertWaitsForTheNodeThatIsBehind(a);
  }

  @Test
  void peerThatHasDiedUnnoticedNoLongerConfirms() {
    b.crash();

    assertWaitsForTheNodeThatIsBehind(a);
  }

  @Test
  void lastCopyOfAnotherNodesWriteIsHandedOver() {
    retire(a);

    assertWaitsForTheNodeThatIsBehind(b);
  }

  @Test
  void nodesThatStopTogetherDoNotConfirmEachOther() {
    beginStop(b);

    assertWaitsForTheNodeThatIsBehind(a);
    awaitResult(b);
    assertThat(results).containsEntry(b, true);
  }

  @Test
  void stopIsUnsafeAtTheDeadlineIfThePeerIsStillBehind() {
    retire(b);
    beginStop(a);
    cluster.run(TIMEOUT);

    a.feed(new Input.CancelWait(1));

    assertThat(results).containsEntry(a, false);
    assertThat(a.node().handover().unconfirmed()).containsOnlyKeys(a.actor);
  }

  @Test
  void nodesOfAClusterThatStopsAtOnceDoNotWait() {
    cluster.hosts.forEach(this::beginStop);

    assertThat(awaitResult(a).plus(awaitResult(b))).isLessThan(Duration.ofMillis(200));
    assertThat(results).containsEntry(a, false).containsEntry(b, false);
  }

  @Test
  void lastNodeToStopIsUnsafeAtOnce() {
    retire(b);
    retire(c);

    beginStop(a);

    assertThat(results).containsEntry(a, false);
  }

  @Test
  void confirmationEndsWhenItsPeerLeaves() {
    b.appliesFail = true;
    a.commit(1);
    beginStop(a);
    cluster.run(Duration.ofSeconds(1));

    b.feed(new Input.Leave());
    cluster.run(Duration.ofSeconds(1));
    a.feed(new Input.CancelWait(1));

    assertThat(a.node().handover().unconfirmed())
        .hasEntrySatisfying(a.actor, versions -> assertThat(versions.count()).isEqualTo(2));
  }

  @Test
  void commitAfterTheStopBeganIsHandedOverToo() {
    b.appliesFail = true;
    beginStop(a);
    a.commit(1);

    assertThatWaitEndsOnlyOnceTheNodeThatIsBehindRecovers(a);
  }

  @Test
  void versionThatAForkHasContestedIsNotConfirmedByItsNumber() {
    var epochs = List.of(new Epoch(a.actor, 1, 1, 1), new Epoch(a.actor, 2, 1, 1));
    var request = new ProgressBody.RecoveryRequest(a.actor, 1, epochs);
    a.feed(new Input.Received(new Message.Progress(b.node().self(), request)));

    beginStop(a);
    awaitResult(a);

    assertThat(results).containsEntry(a, false);
  }

  private void assertWaitsForTheNodeThatIsBehind(Host stopping) {
    beginStop(stopping);
    assertThatWaitEndsOnlyOnceTheNodeThatIsBehindRecovers(stopping);
  }

  private void assertThatWaitEndsOnlyOnceTheNodeThatIsBehindRecovers(Host stopping) {
    cluster.run(Duration.ofSeconds(20));
    assertThat(results).doesNotContainKey(stopping);

    c.appliesFail = false;
    assertThat(awaitResult(stopping)).isLessThan(Duration.ofSeconds(3));
    assertThat(results).containsEntry(stopping, true);
    assertThat(c.store.content()).isEqualTo(stopping.store.content());
  }

  private void retire(Host host) {
    beginStop(host);
    awaitResult(host);
    assertThat(results).containsEntry(host, true);
    host.feed(new Input.Leave());
    cluster.run(Duration.ofSeconds(1));
    host.crash();
  }

  private void beginStop(Host host) {
    host.feed(new Input.BeginWait(1, new WaitGoal.HandedOver()));
  }

  private Duration awaitResult(Host host) {
    return cluster.runUntil(() -> results.containsKey(host), TIMEOUT);
  }
}
