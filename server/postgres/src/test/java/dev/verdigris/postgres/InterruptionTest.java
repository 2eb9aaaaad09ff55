package dev.verdigris.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.postgres.Interruption.Wish;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class InterruptionTest {
  private final Interruption interruption = new Interruption();

  @Test
  void aWishToCancelIsForTheNextStatementOfAPipelineAndForOneOnly() {
    interruption.begin(Duration.ZERO);
    interruption.wish(Wish.CANCELED);
    interruption.begin(Duration.ZERO);
    assertThat(interruption.isDue()).isTrue();
    assertThat(interruption.error().sqlState()).isEqualTo(SqlStates.CANCELED);
    assertThat(interruption.isDue()).isFalse();
  }

  @Test
  void whatTheClientSendsAfterItsAnswersIsNotCanceled() {
    interruption.wish(Wish.CANCELED);
    interruption.forget();
    assertThat(interruption.isDue()).isFalse();
  }

  @Test
  void nothingOutdoesTheWishThatTheSessionEnds() {
    interruption.wish(Wish.REVOKED);
    interruption.wish(Wish.CANCELED);
    interruption.forget();
    assertThat(interruption.error()).isSameAs(Wish.REVOKED.reason());
    assertThat(interruption.isDue()).isTrue();
  }
}
