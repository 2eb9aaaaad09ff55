package dev.verdigris.cli.devcluster;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class MemoryCheckTest {
  @Test
  void reportsHowManyNodesFitWhenMemoryIsInsufficient() {
    assertThatThrownBy(() -> MemoryCheck.require(32, 2_000))
        .isInstanceOf(TopologyException.class)
        .hasMessage(
            "32 nodes need about 4800 MB of memory, but only 2000 MB is available, which is enough"
                + " for 13");
    assertThatCode(() -> MemoryCheck.require(13, 2_000)).doesNotThrowAnyException();
    assertThatCode(() -> MemoryCheck.require(1)).doesNotThrowAnyException();
  }
}
