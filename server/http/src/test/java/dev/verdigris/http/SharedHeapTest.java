package dev.verdigris.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.memory.MemoryAccount;
import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.memory.MemoryUse;
import dev.verdigris.store.HeapReservation;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/// Tests a node while another node of the process holds all of the heap that can be reserved.
@Isolated
class SharedHeapTest {
  private static final String SMALL = "[\"INSERT INTO tests(id) VALUES (0)\"]";
  private static final String MANY_ROWS =
      "[\"INSERT INTO tests(id) SELECT value FROM generate_series(1, 80000)\"]";
  private static final String LARGE_BODY = "\"SELECT length('" + "x".repeat(20_000) + "')\"";

  @Test
  void largeWorkFailsAndSmallWorkContinuesUntilTheHeapIsReleased() throws IOException {
    try (HttpNode node = HttpNode.start()) {
      var session = new HeapReservation(node.store.statements());
      try (MemoryAccount other = MemoryPlan.PROCESS.open(MemoryUse.CATALOG)) {
        other.set(MemoryPlan.PROCESS.heapBytes());

        assertThat(node.query(LARGE_BODY).statusCode()).isEqualTo(503);
        assertThat(node.transact(MANY_ROWS).body()).contains("more rows than this node's heap");
        assertThat(session.tryResize(1 << 20)).isFalse();
        assertThat(node.transact(SMALL).statusCode()).isEqualTo(200);
      }

      assertThat(node.query(LARGE_BODY).statusCode()).isEqualTo(200);
      assertThat(node.transact(MANY_ROWS).statusCode()).isEqualTo(200);
      assertThat(session.tryResize(1 << 20)).isTrue();
      assertThat(MemoryPlan.PROCESS.usedBytes(MemoryUse.TRANSACTIONS)).isZero();
    }
  }
}
