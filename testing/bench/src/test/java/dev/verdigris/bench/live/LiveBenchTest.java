package dev.verdigris.bench.live;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class LiveBenchTest {
  @Test
  void smallRunReportsEveryScenario() throws Exception {
    String table = LiveBench.run(new LiveSettings(List.of(), 0.002), _ -> {}).table();
    assertThat(table)
        .contains(LiveBench.names())
        .contains("commit to event p99", "heap per query", "idle query on orders");
  }
}
