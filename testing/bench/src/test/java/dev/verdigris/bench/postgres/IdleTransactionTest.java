package dev.verdigris.bench.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(180)
@Tag("long")
class IdleTransactionTest {
  /// The client's final commit would fail if replication had to abort its transaction to proceed.
  @Test
  void rowsReplicateWhileClientIsIdleInTransaction() throws Exception {
    var progress = new ArrayList<String>();
    var result = IdleTransaction.run(Duration.ofSeconds(1), 1, progress::add);
    assertThat(progress).hasSize(2);
    assertThat(result.rows()).isEqualTo(50);
    assertThat(result.without().count()).isEqualTo(50);
    assertThat(result.with().count()).isEqualTo(50);
    assertThat(result.with().millis(0.5)).isPositive().isLessThan(500);
    assertThat(result.table()).contains("client idle in transaction");
  }
}
