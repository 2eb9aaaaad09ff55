package dev.verdigris.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.time.Moment;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class GatheringTest {
    private static final Duration FAST = Duration.ofMillis(2);
    private static final Duration FLOOD = Gathering.PERIOD.dividedBy(Gathering.FULL_FLOOD_COMMITS);
    private static final Duration SMALL_FLOOD = Gathering.PERIOD.dividedBy(Gathering.FLOOD_COMMITS);
    private static final int NEVER = Integer.MAX_VALUE;

    private Moment now = Moment.START;
    private final Gathering gathering = new Gathering(now);

    @Test
    void whileTheThreadComesInTimeNotEvenAFloodWaits() {
        assertThat(pauseAfter(FLOOD, NEVER)).isZero();
    }

    @Test
    void aThreadThatIsLateNowAndThenHasOnlyAFloodWait() {
        assertThat(pauseAfter(FAST, 10)).isZero();
        assertThat(pauseAfter(FLOOD, 10)).isEqualTo(Gathering.LONG);
        assertThat(pauseAfter(FAST, 10)).isZero();
    }

    @Test
    void aThreadThatIsAlwaysLateHasCommitsWaitIfOthersAreToCome() {
        assertThat(pauseAfter(FAST, 1)).isEqualTo(Gathering.SHORT);
        assertThat(pauseAfter(Gathering.LONG, 1)).isZero();
    }

    @Test
    void aSmallFloodWaitsLessUnlessTheThreadIsMostlyLate() {
        assertThat(pauseAfter(SMALL_FLOOD, 10)).isEqualTo(Gathering.LONG.dividedBy(4));
        assertThat(pauseAfter(SMALL_FLOOD, 1)).isEqualTo(Gathering.LONG);
    }

    @Test
    void aFullFloodGoesOnGatheringForAWhileAfterTheThreadWasLate() {
        assertThat(pauseAfter(FLOOD, 10)).isEqualTo(Gathering.LONG);
        Moment end = now.plus(Gathering.FULL_FLOOD_PERIOD);

        assertThat(pauseAfter(FLOOD, NEVER)).isEqualTo(Gathering.LONG);
        while (end.isAfter(now)) {
            pauseAfter(FLOOD, NEVER);
        }
        assertThat(pauseAfter(FLOOD, NEVER)).isZero();
    }

    @Test
    void aFloodThatIsOverHasNobodyWait() {
        assertThat(pauseAfter(FLOOD, 10)).isEqualTo(Gathering.LONG);
        Moment called = now;
        now = now.plus(Gathering.PERIOD.multipliedBy(2));
        gathering.woken(called, now);
        gathering.taken(1, now);
        assertThat(gathering.nextLook(now)).isNull();
    }

    /// After many commits that are so far apart, for one in so many of which the thread is late.
    private Duration pauseAfter(Duration apart, int lateOneIn) {
        for (int commit = 1; commit <= 500; commit++) {
            now = now.plus(apart);
            gathering.woken(commit % lateOneIn == 0 ? now.plus(Gathering.LATE.negated()) : now,
                    now);
            gathering.taken(1, now);
        }
        Moment look = gathering.nextLook(now);
        return look == null ? Duration.ZERO : look.since(now);
    }
}
