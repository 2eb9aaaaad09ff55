package dev.verdigris.bench.trace;

import dev.verdigris.bench.trace.SchedulerEvent.Task;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// When each thread ran, and which thread woke it.
public final class ThreadTimelines {
  /// The time that an operation spent with one thread.
  ///
  /// @param waitingNanos from the wake-up until the thread first ran, and while it was preempted
  /// @param runningNanos on a CPU, until the thread woke the next one
  public record Stage(Task thread, long waitingNanos, long runningNanos) {}

  /// A thread's use of the CPUs in some period.
  public record Usage(Task thread, long runningNanos, int wakeUps) {}

  private static final class Timeline {
    private @Nullable Task task;
    private @Nullable Long runningSince;

    /// The end of each period on a CPU, by its start.
    private final TreeMap<Long, Long> runs = new TreeMap<>();

    /// The thread that woke this one, by the time.
    private final TreeMap<Long, Long> wakers = new TreeMap<>();

    long runningNanos(long from, long to) {
      Long first = runs.floorKey(from);
      long nanos = 0;
      for (var run : runs.subMap(first == null ? from : first, to).entrySet()) {
        nanos += Math.max(0, Math.min(to, run.getValue()) - Math.max(from, run.getKey()));
      }
      return nanos;
    }
  }

  private final Map<Long, Timeline> timelines = new HashMap<>();

  /// @param events in the order of their times
  public ThreadTimelines(List<SchedulerEvent> events) {
    for (SchedulerEvent event : events) {
      Timeline current = timeline(event.current().id());
      current.task = event.current();
      switch (event) {
        case SchedulerEvent.Waking(Task waker, long nanos, long wokenId) ->
            timeline(wokenId).wakers.put(nanos, waker.id());
        case SchedulerEvent.Switch(_, long nanos, long nextId) -> {
          if (current.runningSince != null) {
            current.runs.put(current.runningSince, nanos);
            current.runningSince = null;
          }
          timeline(nextId).runningSince = nanos;
        }
      }
    }
  }

  private Timeline timeline(long id) {
    return timelines.computeIfAbsent(id, _ -> new Timeline());
  }

  /// Follows the wake-ups backwards from the thread that finished an operation to the one that
  /// began it. The stages add up to the duration of the operation.
  ///
  /// A thread that was already awake, or was woken by a timer, leads to a thread that is unrelated to
  /// the operation. The caller should therefore rely only on paths that recur.
  ///
  /// @return the stages in the order in which they ran; empty if the trace lacks a thread
  public List<Stage> criticalPath(long lastThreadId, long startNanos, long endNanos) {
    var stages = new ArrayList<Stage>();
    long id = lastThreadId;
    long end = endNanos;
    while (true) {
      Timeline timeline = timeline(id);
      if (timeline.task == null) {
        return List.of();
      }
      Map.Entry<Long, Long> wakeUp = timeline.wakers.lowerEntry(end);
      long start = wakeUp == null ? startNanos : Math.max(startNanos, wakeUp.getKey());
      long running = timeline.runningNanos(start, end);
      stages.addFirst(new Stage(timeline.task, end - start - running, running));
      if (wakeUp == null || start == startNanos) {
        return stages;
      }
      id = wakeUp.getValue();
      end = start;
    }
  }

  /// Returns every thread's use of the CPUs in a period.
  public List<Usage> usage(long startNanos, long endNanos) {
    var usage = new ArrayList<Usage>();
    for (Timeline timeline : timelines.values()) {
      if (timeline.task != null) {
        usage.add(
            new Usage(
                timeline.task,
                timeline.runningNanos(startNanos, endNanos),
                timeline.wakers.subMap(startNanos, endNanos).size()));
      }
    }
    return usage;
  }
}
