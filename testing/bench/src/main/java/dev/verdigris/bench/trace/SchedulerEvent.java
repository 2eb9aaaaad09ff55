package dev.verdigris.bench.trace;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// One line of a scheduler trace. The format is described in the kernel's
/// `Documentation/trace/ftrace.rst`.
public sealed interface SchedulerEvent {
  /// A thread of any process.
  ///
  /// @param process 0 if it is unknown
  /// @param name at most 15 characters
  record Task(long process, long id, String name) {}

  /// Returns the thread that was running.
  Task current();

  /// Returns the time on the clock of `System.nanoTime`.
  long nanos();

  /// The current thread has made another one runnable.
  record Waking(Task current, long nanos, long wokenId) implements SchedulerEvent {}

  /// The current thread has left its CPU to another one.
  record Switch(Task current, long nanos, long nextId) implements SchedulerEvent {}

  /// The fields that all events have, followed by those of one of the two kinds.
  Pattern LINE =
      Pattern.compile(
          " *(?<name>.*)-(?<id>\\d+) +\\( *(?:(?<process>\\d+)|-+)\\) \\[\\d+] \\S+ +"
              + "(?<seconds>\\d+)\\.(?<micros>\\d{6}): "
              + "(?:sched_waking: .* pid=(?<woken>\\d+) prio="
              + "|sched_switch: .* next_pid=(?<next>\\d+) ).*");

  /// Returns null for a line that is a comment or another kind of event.
  static @Nullable SchedulerEvent parse(String line) {
    Matcher match = LINE.matcher(line);
    if (!match.matches()) {
      return null;
    }
    String process = match.group("process");
    var current =
        new Task(
            process == null ? 0 : Long.parseLong(process),
            Long.parseLong(match.group("id")),
            match.group("name"));
    long nanos =
        Long.parseLong(match.group("seconds")) * 1_000_000_000
            + Long.parseLong(match.group("micros")) * 1_000;
    String woken = match.group("woken");
    return woken != null
        ? new Waking(current, nanos, Long.parseLong(woken))
        : new Switch(current, nanos, Long.parseLong(match.group("next")));
  }
}
