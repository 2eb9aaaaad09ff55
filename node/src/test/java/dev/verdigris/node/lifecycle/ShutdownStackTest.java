package dev.verdigris.node.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import org.junit.jupiter.api.Test;

class ShutdownStackTest {
  @Test
  void pendingInterruptIsHiddenFromResourcesAndRestoredAfterwards() {
    var sawInterrupt = new ArrayList<Boolean>();
    var stack = new ShutdownStack();
    stack.add("closed last", () -> sawInterrupt.add(Thread.currentThread().isInterrupted()));
    stack.add("restores an interrupt", () -> Thread.currentThread().interrupt());
    stack.add("closed first", () -> sawInterrupt.add(Thread.currentThread().isInterrupted()));

    Thread.currentThread().interrupt();
    stack.close();

    assertThat(Thread.interrupted()).isTrue();
    assertThat(sawInterrupt).containsExactly(false, false);
  }
}
