package dev.verdigris.postgres.backend;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.postgres.backend.Interruption.Request;
import dev.verdigris.postgres.error.SqlStates;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class InterruptionTest {
  private final Interruption interruption = new Interruption();

  @Test
  void cancelAppliesOnceToNextPipelinedStatement() {
    interruption.begin(Duration.ZERO);
    interruption.request(Request.CANCELED);
    interruption.begin(Duration.ZERO);
    assertThat(interruption.isInterrupted()).isTrue();
    assertThat(interruption.error().sqlState()).isEqualTo(SqlStates.CANCELED);
    assertThat(interruption.isInterrupted()).isFalse();
  }

  @Test
  void clearedCancelDoesNotAffectNextMessage() {
    interruption.request(Request.CANCELED);
    interruption.clearCancel();
    assertThat(interruption.isInterrupted()).isFalse();
  }

  @Test
  void terminationTakesPrecedenceOverCancel() {
    interruption.request(Request.REVOKED);
    interruption.request(Request.CANCELED);
    interruption.clearCancel();
    assertThat(interruption.error()).isSameAs(Request.REVOKED.reason());
    assertThat(interruption.isInterrupted()).isTrue();
  }
}
