package dev.verdigris.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.NodeAddress;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ReachabilityTrackerTest {
  private static final NodeAddress ANN = new NodeAddress(0, 0xffff_0a00_0001L, 8787);
  private static final NodeAddress BOB = new NodeAddress(0, 0xffff_0a00_0002L, 8787);
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final ReachabilityTracker reach = new ReachabilityTracker();
  private final List<Event> told = new ArrayList<>();
  private Moment now = Moment.START;

  private void hear(Effect effect) {
    told.add(((Effect.Announce) effect).event());
  }

  private void after(Duration pause) {
    now = now.plus(pause);
    told.clear();
  }

  private void fail(NodeAddress address, String why) {
    reach.failed(address, why, _ -> true, now, this::hear);
  }

  @Test
  void whoCannotBeReachedForAMinuteIsNamedOnceWithTheLatestCauseAndWhenItIsBack() {
    fail(ANN, "nothing answers");
    after(MINUTE.minusSeconds(1));
    fail(ANN, "nothing answers");
    assertThat(told).isEmpty();

    after(Duration.ofSeconds(1));
    fail(ANN, "refused");
    assertThat(told).containsExactly(new Event.Unreachable("10.0.0.1:8787", MINUTE, "refused"));
    after(Duration.ofHours(5));
    fail(ANN, "refused");
    assertThat(told).isEmpty();
    after(Duration.ofHours(1));
    fail(ANN, "refused");
    assertThat(told).hasSize(1);

    after(MINUTE);
    reach.succeeded(ANN, now, this::hear);
    assertThat(told).singleElement().isInstanceOf(Event.ReachedAgain.class);
    after(MINUTE);
    fail(ANN, "nothing answers");
    assertThat(told).isEmpty();
  }

  @Test
  void nothingIsSaidOfWhatWorksAgainWithinAMinuteNorOfThoseWhoHaveLeft() {
    fail(ANN, "nothing answers");
    reach.failed(BOB, "nothing answers", _ -> false, now, this::hear);
    after(Duration.ofSeconds(30));
    reach.succeeded(ANN, now, this::hear);
    after(MINUTE);
    fail(ANN, "nothing answers");
    reach.failed(BOB, "nothing answers", _ -> false, now, this::hear);
    assertThat(told).isEmpty();
  }

  @Test
  void aNameThatDoesNotResolveIsNamedAsRarely() {
    var unresolved = new TreeMap<>(Map.of("db.test", "unknown"));
    reach.lookedUp(List.of(ANN), unresolved, now, this::hear);
    after(MINUTE);
    reach.lookedUp(List.of(ANN), unresolved, now, this::hear);
    assertThat(told).containsExactly(new Event.Unreachable("db.test", MINUTE, "unknown"));
    after(MINUTE);
    reach.lookedUp(List.of(ANN), unresolved, now, this::hear);
    reach.lookedUp(List.of(ANN), new TreeMap<>(), now, this::hear);
    reach.lookedUp(List.of(ANN), unresolved, now, this::hear);
    assertThat(told).isEmpty();
  }

  @Test
  void aNodeThatStaysAloneSaysWhomItHasTriedAndWhatCameBack() {
    reach.look(true, now, this::hear);
    reach.lookedUp(List.of(ANN, BOB), new TreeMap<>(Map.of("db.test", "unknown")), now, this::hear);
    fail(ANN, "nothing answers");
    reach.succeeded(BOB, now, this::hear);
    after(Duration.ofSeconds(9));
    reach.look(true, now, this::hear);
    assertThat(told).isEmpty();

    after(Duration.ofSeconds(6));
    reach.look(true, now, this::hear);
    assertThat(told)
        .containsExactly(
            new Event.Alone(
                Duration.ofSeconds(15),
                List.of(
                    new Event.Attempt("db.test", false, "unknown"),
                    new Event.Attempt("10.0.0.1:8787", false, "nothing answers"),
                    new Event.Attempt("10.0.0.2:8787", true, null))));
    after(MINUTE);
    reach.look(true, now, this::hear);
    fail(ANN, "nothing answers");
    assertThat(told).isEmpty();
  }

  @Test
  void whoAnsweredBeforeWeWereAloneMayHaveLeft() {
    reach.lookedUp(List.of(ANN), new TreeMap<>(), now, this::hear);
    reach.succeeded(ANN, now, this::hear);
    reach.look(true, now, this::hear);
    after(MINUTE);
    reach.look(true, now, this::hear);
    assertThat(told)
        .containsExactly(
            new Event.Alone(MINUTE, List.of(new Event.Attempt("10.0.0.1:8787", false, null))));
  }

  @Test
  void aNodeThatLooksForNobodyMayBeAlone() {
    reach.look(true, now, this::hear);
    reach.lookedUp(List.of(), new TreeMap<>(), now, this::hear);
    after(MINUTE);
    reach.look(true, now, this::hear);
    assertThat(told).isEmpty();
  }

  @Test
  void ofManyTroublesTheOldestAreForgotten() {
    for (int i = 0; i <= ReachabilityTracker.NOTED_MAX; i++) {
      fail(new NodeAddress(0, 0xffff_0b00_0000L + i, 1), "nothing answers");
    }
    after(MINUTE);
    fail(new NodeAddress(0, 0xffff_0b00_0000L, 1), "nothing answers");
    assertThat(told).isEmpty();
    fail(
        new NodeAddress(0, 0xffff_0b00_0000L + ReachabilityTracker.NOTED_MAX, 1),
        "nothing answers");
    assertThat(told).hasSize(1);
  }
}
