package dev.verdigris.bench.receiver;

import dev.verdigris.bench.harness.Json;
import dev.verdigris.bench.harness.Report;
import dev.verdigris.bench.harness.ReportHeader;
import dev.verdigris.bench.harness.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/// The results of [ReceiverBench], with a table for each product that the first is compared with.
public final class ReceiverReport implements Report {
  /// @param trafficKilobytes per second
  record Sample(String product, int members, Load load, Cost cost, double trafficKilobytes) {
    String setting() {
      return members + " members, " + load.label();
    }

    String summary() {
      return String.format(
          Locale.ROOT,
          "%s, %s: %.1f %% of a core, %.0f kB/s to disk, %.0f kB/s of traffic, %.0f MiB",
          product,
          setting(),
          cost.cpuPercent(),
          cost.diskKilobytes(),
          trafficKilobytes,
          cost.memoryMebibytes());
    }

    Map<String, Object> toJson() {
      return Json.object(
          "product",
          product,
          "members",
          members,
          "load",
          load.label(),
          "cpu_percent",
          cost.cpuPercent(),
          "disk_kb_per_second",
          cost.diskKilobytes(),
          "traffic_kb_per_second",
          trafficKilobytes,
          "resident_mib",
          cost.memoryMebibytes());
    }
  }

  private final ReportHeader header;
  private final List<Sample> samples;

  ReceiverReport(ReportHeader header, List<Sample> samples) {
    this.header = header;
    this.samples = List.copyOf(samples);
  }

  /// Compares the first product with another.
  public List<Row> rowsAgainst(String other, Row.@Nullable Target target) {
    var rows = new ArrayList<Row>();
    for (String setting : samples.stream().map(Sample::setting).distinct().toList()) {
      List<Sample> own = select(samples.getFirst().product(), setting);
      List<Sample> baseline = select(other, setting);
      BiConsumer<String, ToDoubleFunction<Sample>> add =
          (name, figure) -> {
            List<Double> compared = values(baseline, figure);
            boolean hasRatio = !compared.isEmpty() && !compared.contains(0.0);
            rows.add(
                new Row(
                    name,
                    values(own, figure),
                    hasRatio ? compared : List.of(),
                    hasRatio ? target : null));
          };
      Load load = own.getFirst().load();
      int changes = load.changesPerSecond();
      add.accept(setting + ": CPU, %", each -> each.cost().cpuPercent());
      if (changes > 0) {
        add.accept("  CPU per change, ms", each -> 10 * each.cost().cpuPercent() / changes);
        add.accept("  disk writes per change, kB", each -> each.cost().diskKilobytes() / changes);
      }
      if (load.queries() == 0) { // in a crowd, their events would count as traffic
        add.accept(
            changes > 0 ? "  traffic per change, kB" : "  traffic, kB/s",
            each -> each.trafficKilobytes() / Math.max(1, changes));
      }
      add.accept("  resident memory, MiB", each -> each.cost().memoryMebibytes());
    }
    return rows;
  }

  private List<Sample> select(String product, String setting) {
    return samples.stream()
        .filter(each -> each.product().equals(product) && each.setting().equals(setting))
        .toList();
  }

  private static List<Double> values(List<Sample> rounds, ToDoubleFunction<Sample> figure) {
    return rounds.stream().map(figure::applyAsDouble).toList();
  }

  @Override
  public String table() {
    var text =
        new StringBuilder(
            "The cost of a node that only receives, as median (range). 100 % is one core.\n");
    List<String> others = samples.stream().map(Sample::product).distinct().skip(1).toList();
    for (String other : others.isEmpty() ? List.of("") : others) {
      text.append('\n').append(Row.heading(other)).append('\n');
      for (Row row : rowsAgainst(other, null)) {
        if (others.indexOf(other) <= 0 || !row.baseline().isEmpty()) {
          text.append(row.line()).append('\n');
        }
      }
    }
    return text.toString();
  }

  @Override
  public String json() {
    return header.json("results", samples.stream().map(Sample::toJson).toList());
  }
}
