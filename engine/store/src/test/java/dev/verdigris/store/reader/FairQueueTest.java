package dev.verdigris.store.reader;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FairQueueTest {
  private final FairQueue<String> queue = new FairQueue<>(2, 1);

  /// The first letter of a job is its owner.
  private List<String> addAndStart(String... jobs) {
    for (String job : jobs) {
      queue.add(job.charAt(0), job);
    }
    var started = new ArrayList<String>();
    for (String job = queue.start(); job != null; job = queue.start()) {
      started.add(job);
    }
    return started;
  }

  @Test
  void onlyAnOwnerWithoutARunningJobGetsASpareSlot() {
    assertThat(addAndStart("a1", "a2", "a3")).containsExactly("a1", "a2");
    assertThat(addAndStart("b1", "b2", "c1")).containsExactly("b1");

    queue.finish('a');

    assertThat(addAndStart()).containsExactly("c1");
  }

  @Test
  void ownersTakeTurnsAndRemovedJobsDoNotRun() {
    queue.add('a', "a0");
    queue.remove('a', "a0");

    assertThat(addAndStart("a1", "a2", "b1")).containsExactly("a1", "b1");
    assertThat(queue.drain()).containsExactly("a2");
  }
}
