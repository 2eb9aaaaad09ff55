package dev.verdigris.bench.trace;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.bench.trace.SchedulerEvent.Task;
import dev.verdigris.bench.trace.ThreadTimelines.Stage;
import dev.verdigris.bench.trace.ThreadTimelines.Usage;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class ThreadTimelinesTest {
  private static final Task CLIENT = new Task(1, 10, "caller-3");
  private static final Task SERVER = new Task(2, 20, "http-3-1");
  private static final Task COLLECTOR = new Task(2, 21, "GC Thread#0");

  /// The client wakes the server, which waits for the CPU and is later preempted once.
  private static final String TRACE =
      """
      # tracer: nop
        <idle>-0 (-------) [000] d..2. 7.000000: sched_switch: prev_comm=swapper/0 prev_pid=0 \
      prev_prio=120 prev_state=R ==> next_comm=caller-3 next_pid=10 next_prio=120
        caller-3-10 (      1) [000] d.s5. 7.000030: sched_waking: comm=http-3-1 pid=20 prio=120 \
      target_cpu=000
        caller-3-10 (      1) [000] d..2. 7.000050: sched_switch: prev_comm=caller-3 prev_pid=10 \
      prev_prio=120 prev_state=S ==> next_comm=http-3-1 next_pid=20 next_prio=120
        http-3-1-20 (      2) [000] d..2. 7.000100: sched_switch: prev_comm=http-3-1 prev_pid=20 \
      prev_prio=120 prev_state=R+ ==> next_comm=GC Thread#0 next_pid=21 next_prio=120
        GC Thread#0-21 (      2) [000] d..2. 7.000400: sched_switch: prev_comm=GC Thread#0 \
      prev_pid=21 prev_prio=120 prev_state=S ==> next_comm=http-3-1 next_pid=20 next_prio=120
        http-3-1-20 (      2) [000] d..2. 7.000500: sched_switch: prev_comm=http-3-1 prev_pid=20 \
      prev_prio=120 prev_state=S ==> next_comm=swapper/0 next_pid=0 next_prio=120
      """;

  private final ThreadTimelines timelines =
      new ThreadTimelines(
          TRACE.lines().map(SchedulerEvent::parse).filter(Objects::nonNull).toList());

  @Test
  void criticalPathSeparatesRunningFromWaitingInEachThread() {
    assertThat(timelines.criticalPath(SERVER.id(), at(10), at(450)))
        .containsExactly(new Stage(CLIENT, 0, 20_000), new Stage(SERVER, 320_000, 100_000));
  }

  @Test
  void usageCountsOnlyTheGivenPeriod() {
    assertThat(timelines.usage(at(20), at(200)))
        .contains(
            new Usage(CLIENT, 30_000, 0),
            new Usage(SERVER, 50_000, 1),
            new Usage(COLLECTOR, 100_000, 0));
  }

  private static long at(long micros) {
    return 7_000_000_000L + micros * 1_000;
  }
}
