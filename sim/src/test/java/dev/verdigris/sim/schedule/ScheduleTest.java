package dev.verdigris.sim.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

class ScheduleTest {
  private static final long SECOND = 1_000_000_000L;

  private final Schedule schedule = new Schedule();
  private final List<String> happened = new ArrayList<>();

  @Test
  void actionsRunByTimeThenInsertionOrder() {
    schedule.after(Duration.ofSeconds(2), () -> happened.add("late"));
    schedule.after(Duration.ofSeconds(1), () -> happened.add("first"));
    schedule.after(Duration.ofSeconds(1), () -> happened.add("second"));
    runUntil(3 * SECOND);
    assertThat(happened).containsExactly("first", "second", "late");
  }

  @Test
  void actionsStayOrderedWhenSchedulingAndSteppingInterleave() {
    RandomGenerator random = new SeededRandom(1).stream("times");
    var scheduled = new ArrayList<Long>();
    var ran = new ArrayList<Long>();
    for (int i = 0; i < 5_000; i++) {
      long due = schedule.elapsedNanos() + random.nextInt(1_000);
      long dueAndNumber = due * 5_000 + i;
      scheduled.add(dueAndNumber);
      schedule.at(due, () -> ran.add(dueAndNumber));
      if (random.nextInt(3) == 0) {
        schedule.step(schedule.elapsedNanos() + 10);
      }
    }
    runUntil(SECOND);
    assertThat(ran).isSorted().containsExactlyInAnyOrderElementsOf(scheduled);
  }

  @Test
  void clockAdvancesToEachActionAndThenToEndTime() {
    schedule.after(Duration.ofSeconds(1), () -> happened.add(schedule.elapsed().toString()));
    runUntil(5 * SECOND);
    assertThat(happened).containsExactly("PT1S");
    assertThat(schedule.elapsed()).isEqualTo(Duration.ofSeconds(5));
  }

  @Test
  void actionDoesNotRunBeforeItIsDue() {
    schedule.after(Duration.ofSeconds(2), () -> happened.add("late"));
    runUntil(SECOND);
    assertThat(happened).isEmpty();
    runUntil(2 * SECOND);
    assertThat(happened).containsExactly("late");
  }

  @Test
  void actionCanScheduleAndCancelOthers() {
    Schedule.Entry doomed = schedule.after(Duration.ofSeconds(2), () -> happened.add("doomed"));
    schedule.after(
        Duration.ofSeconds(1),
        () -> {
          doomed.cancel();
          schedule.after(Duration.ZERO, () -> happened.add("at once"));
        });
    runUntil(3 * SECOND);
    assertThat(happened).containsExactly("at once");
  }

  @Test
  void rejectsActionInThePast() {
    runUntil(SECOND);
    assertThatThrownBy(() -> schedule.at(0, () -> {})).isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void streamsOfOneSeedAreIndependentAndRepeatable() {
    var seededRandom = new SeededRandom(7);
    assertThat(seededRandom.stream("loss").nextLong())
        .isEqualTo(seededRandom.stream("loss").nextLong())
        .isNotEqualTo(seededRandom.stream("delay").nextLong())
        .isNotEqualTo(new SeededRandom(8).stream("loss").nextLong());
  }

  private void runUntil(long nanos) {
    boolean ran;
    do {
      ran = schedule.step(nanos);
    } while (ran);
  }
}
