package dev.verdigris.net;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class WholeMillisTest {
    @Test
    void aTimerIsWaitedForToItsEnd() {
        assertThat(WholeMillis.roundedUp(1)).isEqualTo(1_000_000);
        assertThat(WholeMillis.roundedUp(1_000_000)).isEqualTo(1_000_000);
        assertThat(WholeMillis.roundedUp(1_300_000)).isEqualTo(2_000_000);
    }

    @Test
    void whatIsDueAndWhatNeverIsStayThat() {
        assertThat(WholeMillis.roundedUp(0)).isZero();
        assertThat(WholeMillis.roundedUp(-5)).isEqualTo(-5);
        assertThat(WholeMillis.roundedUp(Long.MAX_VALUE)).isEqualTo(Long.MAX_VALUE);
    }
}
