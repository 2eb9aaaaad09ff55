package dev.verdigris.bench.receiver;

import dev.verdigris.bench.harness.Json;
import dev.verdigris.bench.harness.Report;
import dev.verdigris.bench.harness.ReportHeader;
import dev.verdigris.bench.harness.Rounds;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/// The results of [SettledBench].
public final class SettledReport implements Report {
  /// The number of windows at the end of a run that describe a settled product.
  static final int SETTLED_WINDOWS = 3;

  /// A load that takes longer than planned by more than this factor did not have its stated rate.
  private static final double MAX_SLOWDOWN = 1.1;

  private static final String COLUMNS = "%-46s %8s %20s %10s %20s %22s\n";

  /// @param elapsed the time that the window's load took
  record Window(Cost cost, Duration elapsed) {
    String summary() {
      return String.format(
          Locale.ROOT,
          "%.1f %% of a core, %.0f kB/s to disk, %.0f MiB, in %d s",
          cost.cpuPercent(),
          cost.diskKilobytes(),
          cost.memoryMebibytes(),
          elapsed.toSeconds());
    }

    Map<String, Object> toJson() {
      return Json.object(
          "seconds",
          rounded(elapsed.toMillis() / 1e3),
          "cpu_percent",
          rounded(cost.cpuPercent()),
          "disk_kb_per_second",
          rounded(cost.diskKilobytes()),
          "resident_mib",
          rounded(cost.memoryMebibytes()),
          "anonymous_mib",
          rounded(cost.anonymousMebibytes()));
    }

    private static double rounded(double value) {
      return Math.round(value * 100) / 100.0;
    }
  }

  /// All windows of one subject.
  record Series(Subject subject, List<Window> windows) {
    List<Window> settled() {
      return windows.subList(Math.max(0, windows.size() - SETTLED_WINDOWS), windows.size());
    }

    String first(ToDoubleFunction<Cost> figure) {
      return Rounds.format(figure.applyAsDouble(windows.getFirst().cost()));
    }

    String settledSummary(ToDoubleFunction<Cost> figure) {
      return Rounds.summary(
          settled().stream().map(each -> figure.applyAsDouble(each.cost())).toList());
    }

    Map<String, Object> toJson() {
      return Json.object(
          "product",
          subject.product(),
          "members",
          subject.members(),
          "load",
          subject.load().label(),
          "windows",
          windows.stream().map(Window::toJson).toList());
    }
  }

  private final ReportHeader header;
  private final Duration window;
  private final List<Series> results;

  SettledReport(ReportHeader header, Duration window, List<Series> results) {
    this.header = header;
    this.window = window;
    this.results = List.copyOf(results);
  }

  List<Series> results() {
    return results;
  }

  @Override
  public boolean isComplete() {
    return results.stream().noneMatch(this::hasFallenBehind);
  }

  private boolean hasFallenBehind(Series series) {
    return series.settled().stream()
        .anyMatch(each -> each.elapsed().toNanos() > MAX_SLOWDOWN * window.toNanos());
  }

  @Override
  public String table() {
    var text =
        new StringBuilder(
            "The first window, and the last ones as median (range). 100 % is one core.\n\n");
    text.append(
        COLUMNS.formatted("", "CPU, %", "settled", "MiB", "settled", "settled, kB/s to disk"));
    for (Series series : results) {
      text.append(
          COLUMNS.formatted(
              series.subject().title(),
              series.first(Cost::cpuPercent),
              series.settledSummary(Cost::cpuPercent),
              series.first(Cost::memoryMebibytes),
              series.settledSummary(Cost::memoryMebibytes),
              series.settledSummary(Cost::diskKilobytes)));
      if (hasFallenBehind(series)) {
        text.append("  NOT VALID: the machine did not keep up with this load\n");
      }
    }
    return text.toString();
  }

  @Override
  public String json() {
    return header.json(
        "window_seconds",
        window.toSeconds(),
        "settled_windows",
        SETTLED_WINDOWS,
        "results",
        results.stream().map(Series::toJson).toList());
  }
}
