package dev.verdigris.stability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.protocol.Quorum;
import java.time.Duration;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QuorumTrackerTest {
  private static final Duration SLACK = Duration.ofDays(1);
  private static final Duration HOUR = Duration.ofHours(1);
  private static final long RETENTION = Duration.ofDays(7).toSeconds();

  private final QuorumTracker tracker = new QuorumTracker(Quorum.NONE);
  private long now = 1_800_000_000;

  /// Each letter is a host.
  private static SortedSet<ActorId> hosts(String letters) {
    return letters
        .chars()
        .mapToObj(letter -> new ActorId(0, letter))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private boolean runWith(QuorumTracker node, String up) {
    for (int hour = 0; hour < 3; hour++) {
      now += HOUR.toSeconds();
      node.tick(hosts(up), now, HOUR, SLACK, RETENTION);
    }
    return node.isUp();
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "hosts are replaced one by one, '', abcd bcde cdef defg efgh, true",
    "both halves of a partition regrow, '', abcd ab abxyz, false",
    "the signer breaks a tie, a, abcd ab, true",
    "the half without the signer loses, c, abcd ab, false",
    "a majority without the signer waits, e, abcde abcd, false",
    "a minority with the signer waits, a, abcde ab, false",
    "that side may regrow, a, abcde ab abx, true",
    "a partition takes one host at a time, a, abcde abcd abc ab, false"
  })
  void onlyOneSideCanHaveTheQuorum(String situation, String signers, String phases, boolean isUp) {
    tracker.setSigners(hosts(signers));
    tracker.found(hosts("a"), 1, now);
    for (String up : phases.split(" ", -1)) {
      runWith(tracker, up);
    }
    assertThat(tracker.isUp()).isEqualTo(isUp);
  }

  @Test
  void hostsThatLeaveAreNoFailures() {
    tracker.found(hosts("abcde"), 5, now);
    hosts("bcde").forEach(host -> tracker.drop(host, true));
    assertThat(runWith(tracker, "a")).isTrue();
  }

  @Test
  void hostThatJoinsAMinorityHasNoQuorumUntilAnOperatorDecides() {
    tracker.found(hosts("abcde"), 5, now);
    assertThat(runWith(tracker, "ab")).isFalse();
    var joiner = new QuorumTracker(Quorum.NONE);
    joiner.found(hosts("abxyz"), 5, now);
    joiner.adopt(tracker.quorum(), now, SLACK);
    assertThat(runWith(joiner, "abxyz")).isFalse();

    tracker.reset(hosts("abxyz"), now, SLACK, RETENTION);
    joiner.adopt(tracker.quorum(), now, SLACK);
    assertThat(runWith(joiner, "abxyz")).isTrue();
  }

  @Test
  void outageOfAllHostsDoesNotCountTowardsTheRetention() {
    tracker.found(hosts("abc"), 3, now);
    now += 2 * RETENTION;
    assertThat(runWith(tracker, "ab")).isTrue();
    assertThat(now - tracker.quorum().since()).isLessThan(SLACK.toSeconds());
  }
}
