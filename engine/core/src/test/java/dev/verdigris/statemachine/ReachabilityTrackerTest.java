package dev.verdigris.statemachine;

import static dev.verdigris.model.Samples.actor;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.NodeAddress;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Peer;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ReachabilityTrackerTest {
  private static final NodeAddress ANN = new NodeAddress(0, 0xffff_0a00_0001L, 8787);
  private static final NodeAddress BOB = new NodeAddress(0, 0xffff_0a00_0002L, 8787);
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final ReachabilityTracker tracker = new ReachabilityTracker();
  private final List<Event> events = new ArrayList<>();
  private Moment now = Moment.START;

  private void recordEvent(Effect effect) {
    events.add(((Effect.EmitEvent) effect).event());
  }

  private void advance(Duration pause) {
    now = now.plus(pause);
    events.clear();
  }

  private void fail(NodeAddress address, String reason) {
    tracker.onConnectionFailed(address, reason, _ -> true, now, this::recordEvent);
  }

  @Test
  void bootstrapPeerIsMissingUnlessItIsALiveMemberOrThisNode() {
    tracker.onBootstrapResolved(List.of(ANN, BOB), new TreeMap<>(), now, this::recordEvent);

    assertThat(tracker.isBootstrapPeerMissing(ANN, List.of())).isTrue();
    assertThat(tracker.isBootstrapPeerMissing(ANN, List.of(new Peer(actor(2), BOB, null))))
        .isFalse();
  }

  @Test
  void addressOfLoadBalancerIsMissingOnlyWhileConnectionsFail() {
    tracker.onBootstrapResolved(List.of(BOB), new TreeMap<>(), now, this::recordEvent);

    tracker.onConnected(BOB, now, this::recordEvent);
    assertThat(tracker.isBootstrapPeerMissing(ANN, List.of())).isFalse();
    fail(BOB, "no response");
    assertThat(tracker.isBootstrapPeerMissing(ANN, List.of())).isTrue();
  }

  @Test
  void bootstrapPeerIsMissingWhileItsNameDoesNotResolve() {
    var unresolved = new TreeMap<>(Map.of("bob:8787", "does not resolve"));
    tracker.onBootstrapResolved(List.of(), unresolved, now, this::recordEvent);

    assertThat(tracker.isBootstrapPeerMissing(ANN, List.of())).isTrue();
  }

  @Test
  void forgetsFailureOfALiveMemberThatIsNoLongerDialed() {
    fail(ANN, "no response");
    tracker.forgetOutdated(_ -> true, now);
    advance(MINUTE);
    tracker.forgetOutdated(_ -> false, now);
    assertThat(tracker.unreachableTargets(_ -> true, Set.of(), now)).hasSize(1);

    tracker.forgetOutdated(_ -> true, now);

    assertThat(tracker.unreachableTargets(_ -> true, Set.of(), now)).isEmpty();
  }

  @Test
  void reportsOutageAfterOneMinuteWithLatestCauseAndReportsRecovery() {
    fail(ANN, "no response");
    advance(MINUTE.minusSeconds(1));
    fail(ANN, "no response");
    assertThat(events).isEmpty();

    advance(Duration.ofSeconds(1));
    fail(ANN, "timed out");
    assertThat(events).containsExactly(new Event.Unreachable("10.0.0.1:8787", MINUTE, "timed out"));
    advance(Duration.ofHours(5));
    fail(ANN, "timed out");
    assertThat(events).isEmpty();
    advance(Duration.ofHours(1));
    fail(ANN, "timed out");
    assertThat(events).hasSize(1);

    advance(MINUTE);
    tracker.onConnected(ANN, now, this::recordEvent);
    assertThat(events).singleElement().isInstanceOf(Event.ReachableAgain.class);
    advance(MINUTE);
    fail(ANN, "no response");
    assertThat(events).isEmpty();
  }

  @Test
  void ignoresBriefOutagesAndMembersThatLeft() {
    fail(ANN, "no response");
    tracker.onConnectionFailed(BOB, "no response", _ -> false, now, this::recordEvent);
    advance(Duration.ofSeconds(30));
    tracker.onConnected(ANN, now, this::recordEvent);
    advance(MINUTE);
    fail(ANN, "no response");
    tracker.onConnectionFailed(BOB, "no response", _ -> false, now, this::recordEvent);
    assertThat(events).isEmpty();
  }

  @Test
  void unresolvedNameIsReportedWithSameRateLimit() {
    var unresolved = new TreeMap<>(Map.of("db.test", "unknown"));
    tracker.onBootstrapResolved(List.of(ANN), unresolved, now, this::recordEvent);
    advance(MINUTE);
    tracker.onBootstrapResolved(List.of(ANN), unresolved, now, this::recordEvent);
    assertThat(events).containsExactly(new Event.Unreachable("db.test", MINUTE, "unknown"));
    advance(MINUTE);
    tracker.onBootstrapResolved(List.of(ANN), unresolved, now, this::recordEvent);
    tracker.onBootstrapResolved(List.of(ANN), new TreeMap<>(), now, this::recordEvent);
    tracker.onBootstrapResolved(List.of(ANN), unresolved, now, this::recordEvent);
    assertThat(events).isEmpty();
  }

  @Test
  void isolationReportListsConnectionAttempts() {
    tracker.checkIsolation(true, now, this::recordEvent);
    tracker.onBootstrapResolved(
        List.of(ANN, BOB), new TreeMap<>(Map.of("db.test", "unknown")), now, this::recordEvent);
    fail(ANN, "no response");
    tracker.onConnected(BOB, now, this::recordEvent);
    advance(Duration.ofSeconds(9));
    tracker.checkIsolation(true, now, this::recordEvent);
    assertThat(events).isEmpty();

    advance(Duration.ofSeconds(6));
    tracker.checkIsolation(true, now, this::recordEvent);
    assertThat(events).as("BOB has not yet had an announcement to reject").isEmpty();

    tracker.onBootstrapResolved(
        List.of(ANN, BOB), new TreeMap<>(Map.of("db.test", "unknown")), now, this::recordEvent);
    tracker.checkIsolation(true, now, this::recordEvent);
    assertThat(events)
        .containsExactly(
            new Event.Isolated(
                Duration.ofSeconds(15),
                List.of(
                    new Event.ConnectionAttempt("db.test", false, "unknown"),
                    new Event.ConnectionAttempt("10.0.0.1:8787", false, "no response"),
                    new Event.ConnectionAttempt("10.0.0.2:8787", true, null))));
    advance(MINUTE);
    tracker.checkIsolation(true, now, this::recordEvent);
    fail(ANN, "no response");
    assertThat(events).isEmpty();
  }

  @Test
  void connectionFromBeforeIsolationIsNotReportedAsConnected() {
    tracker.onBootstrapResolved(List.of(ANN), new TreeMap<>(), now, this::recordEvent);
    tracker.onConnected(ANN, now, this::recordEvent);
    tracker.checkIsolation(true, now, this::recordEvent);
    advance(MINUTE);
    tracker.checkIsolation(true, now, this::recordEvent);
    assertThat(events)
        .containsExactly(
            new Event.Isolated(
                MINUTE, List.of(new Event.ConnectionAttempt("10.0.0.1:8787", false, null))));
  }

  @Test
  void isolationIsNotReportedWithoutBootstrapTargets() {
    tracker.checkIsolation(true, now, this::recordEvent);
    tracker.onBootstrapResolved(List.of(), new TreeMap<>(), now, this::recordEvent);
    advance(MINUTE);
    tracker.checkIsolation(true, now, this::recordEvent);
    assertThat(events).isEmpty();
  }

  @Test
  void oldestFailureIsEvictedAtLimit() {
    for (int i = 0; i <= ReachabilityTracker.FAILURES_MAX; i++) {
      fail(new NodeAddress(0, 0xffff_0b00_0000L + i, 1), "no response");
    }
    advance(MINUTE);
    fail(new NodeAddress(0, 0xffff_0b00_0000L, 1), "no response");
    assertThat(events).isEmpty();
    fail(
        new NodeAddress(0, 0xffff_0b00_0000L + ReachabilityTracker.FAILURES_MAX, 1), "no response");
    assertThat(events).hasSize(1);
  }

  @Test
  void recurringFailureKeepsItsAgeAmongThousandsOfDownMembers() {
    var crowded = new ReachabilityTracker();
    byte[] host = {127, 0, 0, 1};
    Moment at = Moment.START;
    for (int i = 0; i < 9_000; i++) {
      crowded.onConnectionFailed(
          NodeAddress.of(host, i % 10 == 0 ? 1 : 1 + i), "no response", _ -> true, at, _ -> {});
      at = at.plus(Duration.ofSeconds(1));
    }

    assertThat(crowded.unreachableTargets(_ -> true, Set.of(), at))
        .hasSize(ReachabilityTracker.FAILURES_MAX)
        .startsWith(new UnreachableTarget("127.0.0.1:1", "no response", Duration.ofSeconds(9_000)));
  }
}
