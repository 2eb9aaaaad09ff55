package dev.verdigris.bench.comparison;

import dev.verdigris.bench.harness.ProductSandbox;
import dev.verdigris.bench.trace.SchedulerEvent;
import dev.verdigris.bench.trace.SchedulerEvent.Task;
import dev.verdigris.bench.trace.SchedulerTrace;
import dev.verdigris.bench.trace.ThreadTimelines;
import dev.verdigris.bench.trace.ThreadTimelines.Stage;
import dev.verdigris.bench.trace.ThreadTimelines.Usage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Traces the workload of [EventLatency], and reports the threads that a write passes through on
/// its way to the subscriber, and the threads that use CPU time meanwhile. Then reports the CPU time
/// of many concurrent writes. Threads that use under 1 % of the CPU time appear only in the totals.
public final class WriteTrace {
  private static final List<String> NODE_NAMES = List.of("origin", "subscribed peer", "other peer");

  private static final String CLIENT_NAME = "client";

  private static final int CLIENTS = 64;

  /// Longer could overflow the trace buffer.
  private static final Duration CLIENTS_DURATION = Duration.ofSeconds(3);

  private static final int TAIL_PERCENT = 2;

  /// The kernel's thread for a CPU that has nothing to run.
  private static final long IDLE_THREAD_ID = 0;

  private final Map<Long, String> processNames = new HashMap<>();
  private final List<SchedulerEvent> events;
  private final ThreadTimelines timelines;

  private WriteTrace(Cluster cluster, List<SchedulerEvent> events) {
    for (int node = 0; node < Cluster.NODES; node++) {
      processNames.put(cluster.nodes().get(node).handle().pid(), NODE_NAMES.get(node));
    }
    processNames.put(ProcessHandle.current().pid(), CLIENT_NAME);
    this.events = events;
    timelines = new ThreadTimelines(events);
  }

  /// Starts three nodes, warms them up and traces them.
  ///
  /// @param launcher another build to trace, or null for the current one
  /// @param rates the writes per second, each of which is traced for `duration`
  /// @return the report, as text
  public static String run(
      @Nullable Path launcher, List<Integer> rates, Duration duration, Consumer<String> progress)
      throws IOException, InterruptedException {
    var product =
        launcher == null ? new VerdigrisProduct() : new VerdigrisProduct("build", launcher);
    var settings = new PeersSettings(List.of(), 1, 1, Path.of(""));
    var report = new StringBuilder();
    try (SchedulerTrace trace = SchedulerTrace.open();
        var sandbox = new ProductSandbox(settings.programs(), progress);
        Cluster cluster = product.start(sandbox)) {
      int group = 1;
      for (ComparisonBenchmark warmUp : settings.warmUp()) {
        progress.accept("warming up: " + warmUp.name());
        warmUp.run(cluster, group++);
      }
      for (int rate : rates) {
        progress.accept("tracing " + rate + " writes a second");
        var workload = new EventLatency(rate, duration);
        workload.run(cluster, group++);
        report.append(String.format(Locale.ROOT, "%d writes a second%n%n", rate));
        report.append(trace(trace, cluster, workload, group++));
      }
      progress.accept("tracing " + CLIENTS + " clients");
      Throughput workload = PeersSettings.writes(CLIENTS, CLIENTS_DURATION);
      workload.run(cluster, group++);
      report.append(trace(trace, cluster, workload, group));
    }
    return report.toString();
  }

  static String trace(SchedulerTrace trace, Cluster cluster, EventLatency workload, int group)
      throws IOException, InterruptedException {
    trace.start();
    List<EventLatency.Sample> writes = workload.measure(cluster, group).writes();
    var traced = new WriteTrace(cluster, trace.stop());
    return traced.pathTable(writes)
        + traced.cpuTable(
            writes.getFirst().startNanos(), writes.getLast().eventNanos(), writes.size())
        + traced.tailTable(writes);
  }

  private static String trace(SchedulerTrace trace, Cluster cluster, Throughput workload, int group)
      throws IOException, InterruptedException {
    trace.start();
    long start = System.nanoTime();
    double perSecond = workload.run(cluster, group)[0];
    long end = System.nanoTime();
    return String.format(Locale.ROOT, "%d clients, %.0f writes a second%n%n", CLIENTS, perSecond)
        + new WriteTrace(cluster, trace.stop())
            .cpuTable(start, end, perSecond * workload.duration().toSeconds());
  }

  /// Lists the stages of the most common path, each with its median over the writes on that path.
  private String pathTable(List<EventLatency.Sample> writes) {
    long watcherId =
        events.reversed().stream()
            .map(SchedulerEvent::current)
            .filter(task -> processName(task).equals(CLIENT_NAME))
            .filter(task -> task.name().equals(VerdigrisCluster.WATCH_THREAD))
            .findFirst()
            .orElseThrow(() -> new IllegalStateException("the trace lacks the subscriber's thread"))
            .id();
    Map<List<String>, List<List<Stage>>> pathsByThreads =
        writes.stream()
            .map(write -> timelines.criticalPath(watcherId, write.startNanos(), write.eventNanos()))
            .collect(
                Collectors.groupingBy(
                    path -> path.stream().map(stage -> name(stage.thread())).toList()));
    var common =
        Collections.max(
            pathsByThreads.entrySet(), Comparator.comparingInt(entry -> entry.getValue().size()));
    List<List<Stage>> paths = common.getValue();
    var table = new StringBuilder();
    row(table, "%-40s %12s %12s", "Path to the event", "waiting, us", "running, us");
    for (int i = 0; i < common.getKey().size(); i++) {
      int stage = i;
      row(
          table,
          "%-40s %12.0f %12.0f",
          common.getKey().get(stage),
          medianMicros(paths, path -> path.get(stage).waitingNanos()),
          medianMicros(paths, path -> path.get(stage).runningNanos()));
    }
    row(
        table,
        "%d of %d writes took this path. The median of all writes is %.0f us.%n",
        paths.size(),
        writes.size(),
        medianMicros(writes, EventLatency.Sample::latencyNanos));
    return table.toString();
  }

  private String cpuTable(long startNanos, long endNanos, double writes) {
    List<Usage> usages = timelines.usage(startNanos, endNanos);
    List<Usage> nodes =
        usages.stream().filter(usage -> NODE_NAMES.contains(processName(usage.thread()))).toList();
    var table = new StringBuilder();
    row(table, "%-40s %12s %12s", "Per write", "wake-ups", "running, us");
    nodes.stream()
        .collect(
            Collectors.groupingBy(usage -> name(usage.thread()), TreeMap::new, Collectors.toList()))
        .forEach(
            (name, threads) -> {
              if (sum(threads, Usage::runningNanos) * 100 >= sum(nodes, Usage::runningNanos)) {
                cpuRow(table, name, threads, writes);
              }
            });
    cpuRow(table, "all threads of all nodes", nodes, writes);
    cpuRow(
        table,
        "all threads of the clients",
        usages.stream().filter(usage -> processName(usage.thread()).equals(CLIENT_NAME)).toList(),
        writes);
    return table + System.lineSeparator();
  }

  /// Lists what the CPUs did while the slowest writes were on their way.
  private String tailTable(List<EventLatency.Sample> writes) {
    List<EventLatency.Sample> slowest =
        writes.stream()
            .sorted(Comparator.comparingLong(EventLatency.Sample::latencyNanos).reversed())
            .limit(Math.ceilDiv(writes.size() * TAIL_PERCENT, 100))
            .toList();
    Map<String, Long> nanosByName =
        slowest.stream()
            .flatMap(write -> timelines.usage(write.startNanos(), write.eventNanos()).stream())
            .filter(usage -> usage.thread().id() != IDLE_THREAD_ID)
            .collect(
                Collectors.groupingBy(
                    usage -> role(usage.thread()),
                    TreeMap::new,
                    Collectors.summingLong(Usage::runningNanos)));
    long total = nanosByName.values().stream().mapToLong(Long::longValue).sum();
    var table = new StringBuilder();
    row(
        table,
        "%-40s %12s",
        "During the slowest " + TAIL_PERCENT + " % of the writes",
        "% of CPU time");
    nanosByName.forEach(
        (name, nanos) -> {
          if (nanos * 100 >= total) {
            row(table, "%-40s %12.0f", name, nanos * 100.0 / total);
          }
        });
    row(
        table,
        "These writes took %d to %d us, and kept %.1f CPUs busy.%n",
        slowest.getLast().latencyNanos() / 1_000,
        slowest.getFirst().latencyNanos() / 1_000,
        (double) total / slowest.stream().mapToLong(EventLatency.Sample::latencyNanos).sum());
    return table.toString();
  }

  private static void cpuRow(StringBuilder table, String name, List<Usage> threads, double writes) {
    row(
        table,
        "%-40s %12.2f %12.0f",
        name,
        sum(threads, Usage::wakeUps) / writes,
        sum(threads, Usage::runningNanos) / writes / 1e3);
  }

  private static long sum(List<Usage> threads, ToLongFunction<Usage> amount) {
    return threads.stream().mapToLong(amount).sum();
  }

  private String processName(Task thread) {
    return processNames.getOrDefault(thread.process(), "other process");
  }

  private String name(Task thread) {
    return processName(thread) + ": " + poolName(thread);
  }

  /// Like [#name], but does not distinguish the nodes, nor the threads of other processes.
  private String role(Task thread) {
    String process = processName(thread);
    return NODE_NAMES.contains(process) ? "nodes: " + poolName(thread) : process;
  }

  /// Omits the numbers that distinguish the threads of one pool.
  private static String poolName(Task thread) {
    return thread.name().replaceFirst("[-#]\\d.*", "");
  }

  private static <T> double medianMicros(List<T> items, ToLongFunction<T> nanos) {
    return items.stream().mapToLong(nanos).sorted().toArray()[items.size() / 2] / 1e3;
  }

  @SuppressWarnings("AnnotateFormatMethod") // the annotation is not a dependency
  private static void row(StringBuilder table, String format, Object... values) {
    table.append(String.format(Locale.ROOT, format, values)).append(System.lineSeparator());
  }
}
