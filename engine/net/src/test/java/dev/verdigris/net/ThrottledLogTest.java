package dev.verdigris.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ThrottledLogTest {
  private final List<String> lines = new ArrayList<>();
  private long now;
  private final ThrottledLog log = new ThrottledLog(() -> now, lines::add);

  @Test
  void logsOneLinePerSecondWithTheSuppressedCount() {
    log.warn("a");
    log.warn("b");
    log.warn("c");
    now += ThrottledLog.INTERVAL_NANOS;
    log.warn("d");
    assertThat(lines).containsExactly("a", "d suppressed_lines=2");
  }

  @Test
  void suppressesIdenticalLineForTenMinutes() {
    log.warn("refused to=a");
    for (int i = 0; i < 9; i++) {
      now += ThrottledLog.REPEAT_NANOS / 10;
      log.warn("refused to=a");
    }
    assertThat(lines).containsExactly("refused to=a");
    now += ThrottledLog.REPEAT_NANOS / 10;
    log.warn("refused to=a");
    assertThat(lines).containsExactly("refused to=a", "refused to=a suppressed_lines=9");
  }
}
