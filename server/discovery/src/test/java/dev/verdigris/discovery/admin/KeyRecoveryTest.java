package dev.verdigris.discovery.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.store.database.DeletedKeys;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class KeyRecoveryTest {
  @Test
  void separateDeletionsAreRecoveredOnlyWithATime() {
    var intended = new DeletedKeys.Entry("web/old", Instant.parse("2026-05-01T12:00:00Z"));
    var mistake = new DeletedKeys.Entry("web/color", Instant.parse("2026-05-03T02:00:00Z"));
    List<DeletedKeys.Entry> both = List.of(intended, mistake);

    assertThatThrownBy(() -> KeyRecovery.select(both, recover(null)))
        .hasMessageContaining("--since");
    assertThat(KeyRecovery.select(both, recover(mistake.deletedAt()))).containsExactly(mistake);
    assertThat(KeyRecovery.select(both, recover(intended.deletedAt()))).isEqualTo(both);
  }

  @Test
  void refusalOffersTheLastMinuteOfDeletionsAndAllOfThem() {
    Instant first = Instant.parse("2026-05-01T12:00:00Z");

    assertThat(KeyRecovery.refusalWithoutTime(List.of())).isEmpty();
    assertThat(KeyRecovery.refusalWithoutTime(List.of(first, first.plusSeconds(60)))).isEmpty();
    assertThat(
            KeyRecovery.refusalWithoutTime(
                    List.of(first, first.plusSeconds(65), first.plusSeconds(67)))
                .orElseThrow())
        .contains(
            "--since 2026-05-01T12:01:05Z for the 2 keys deleted last",
            "--since 2026-05-01T12:00:00Z for all 3");
  }

  private static DeletedKeysRequest recover(@Nullable Instant since) {
    return new DeletedKeysRequest(DeletedKeysRequest.Action.RECOVER, "web/", true, since);
  }
}
