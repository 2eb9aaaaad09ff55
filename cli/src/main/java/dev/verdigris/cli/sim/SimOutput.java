package dev.verdigris.cli.sim;

import dev.verdigris.cli.output.PrettyJson;
import dev.verdigris.sim.FleetConfig;
import dev.verdigris.sim.FleetReport;
import dev.verdigris.sim.stats.Distribution;
import dev.verdigris.sim.stats.Traffic;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/// Formats simulation results as a table, as histograms or as JSON.
final class SimOutput {
  private static final int HISTOGRAM_STEPS = 24;
  private static final int HISTOGRAM_WIDTH = 50;
  private static final double MILLIS_PER_SECOND = 1e3;
  private static final double PERCENT = 100;

  private SimOutput() {}

  static String table(FleetReport report) {
    var text = new StringBuilder();
    FleetConfig config = report.config();
    text.append(
        "%d nodes, %s, %s, %s loss, seed %d\n"
            .formatted(
                config.nodes(),
                config.protocol(),
                config.map(),
                share(config.faultConfig().loss()),
                report.seed()));
    text.append(
        "%d transactions of %d rows, %.4g per second\n"
            .formatted(config.load().messages(), config.load().rows(), config.load().rate()));
    row(text, "delivered to live nodes", share(report.delivered()));
    row(text, "each node, commit to applied", millis(report.perNode()));
    row(text, "all nodes, commit to applied", millis(report.allNodes()));
    row(text, "duplicate copies per node", "%.2f".formatted(report.extraCopies()));
    row(text, "payload sends per delivery", "%.2f".formatted(report.sendsPerDelivery()));
    row(text, "long-haul share of payload sends", share(report.longHaulShare()));
    traffic(text, report);
    members(text, report);
    row(
        text,
        "longest queues: to send, to apply",
        "%d, %d changesets".formatted(report.queues().pending(), report.queues().waiting()));
    Duration recovery = report.recovery();
    if (recovery != null) {
      row(text, "recovered after", "%.1f s".formatted(recovery.toMillis() / MILLIS_PER_SECOND));
    }
    row(
        text,
        "speed",
        "%.1f virtual s in %.1f s of CPU time, %.3g x"
            .formatted(
                report.virtual().toMillis() / MILLIS_PER_SECOND,
                report.cpuTime().toMillis() / MILLIS_PER_SECOND,
                report.speed()));
    return text.toString();
  }

  private static void traffic(StringBuilder text, FleetReport report) {
    report
        .traffic()
        .forEach((kind, amount) -> {
          if (amount.messages() > 0) {
            row(
                text,
                "sent: " + name(kind),
                "%d messages, about %d KiB".formatted(amount.messages(), amount.bytes() >> 10));
          }
        });
    if (report.connections().count() > 0) {
      row(
          text,
          "connections per node, median / p99",
          "%.0f / %.0f".formatted(report.connections().median(), report.connections().p99()));
    }
    if (report.config().load().messages() > 0) {
      row(
          text,
          "messages per transaction, without SWIM",
          "%.1f"
              .formatted(
                  (double) messagesExcludingSwim(report) / report.config().load().messages()));
    }
  }

  private static long messagesExcludingSwim(FleetReport report) {
    return report.traffic().entrySet().stream()
        .filter(
            kind -> kind.getKey() != Traffic.Kind.SWIM && kind.getKey() != Traffic.Kind.TRANSPORT)
        .mapToLong(kind -> kind.getValue().messages())
        .sum();
  }

  private static void members(StringBuilder text, FleetReport report) {
    if (report.members().detection().count() > 0) {
      row(text, "crash detected first, median / p99", seconds(report.members().firstDetection()));
      row(text, "crash detected by all, median / p99", seconds(report.members().detection()));
    }
    row(
        text,
        "falsely suspected, declared down",
        "%d, %d".formatted(report.members().falseSuspicions(), report.members().falseDowns()));
    if (report.config().faultConfig().starved() > 0) {
      row(
          text,
          "healthy nodes declared down",
          "%d, of which first-hand: %d"
              .formatted(
                  report.members().falseDownsOfHealthy(),
                  report.members().falseVerdictsOnHealthy()));
    }
  }

  /// Formats the results of the baseline, which is the same run without faults or with plain SWIM.
  static String comparison(FleetReport run, FleetReport baseline) {
    var text = new StringBuilder();
    boolean isPlainSwim = !run.config().node().equals(baseline.config().node());
    text.append(
        isPlainSwim ? "compared with plain SWIM\n" : "compared with the same run without faults\n");
    row(
        text,
        "traffic",
        "%.2f x the baseline of %d KiB"
            .formatted((double) bytes(run) / Math.max(1, bytes(baseline)), bytes(baseline) >> 10));
    if (isPlainSwim) {
      members(text, baseline);
    } else {
      row(text, "each node, commit to applied", millis(baseline.perNode()));
      row(text, "all nodes, commit to applied", millis(baseline.allNodes()));
    }
    return text.toString();
  }

  private static long bytes(FleetReport report) {
    return report.traffic().values().stream().mapToLong(Traffic.Amount::bytes).sum();
  }

  /// Formats histograms of the time that transactions took to reach each node and all nodes.
  static String histogram(FleetReport report) {
    return bars("each node, ms", report.perNode()) + bars("all nodes, ms", report.allNodes());
  }

  private static String bars(String title, Distribution latencies) {
    var text = new StringBuilder(title + "\n");
    int[] counts = latencies.histogram(HISTOGRAM_STEPS);
    int maxCount = 1;
    for (int count : counts) {
      maxCount = Math.max(maxCount, count);
    }
    for (int i = 0; i < counts.length; i++) {
      double upperBound = latencies.max() * (i + 1) / counts.length;
      text.append(
          "%7.0f %8d %s\n"
              .formatted(
                  upperBound,
                  counts[i],
                  "#".repeat((int) ((long) counts[i] * HISTOGRAM_WIDTH / maxCount))));
    }
    return text.toString();
  }

  /// @param baseline the run to compare with, which is included as the `against` field; null for
  ///     none
  static String json(FleetReport report, @Nullable FleetReport baseline) {
    return PrettyJson.generate(json -> {
      writeFields(json.writeStartObject(), report);
      if (baseline != null) {
        writeFields(json.writeObjectPropertyStart("against"), baseline);
        json.writeEndObject();
      }
      json.writeEndObject();
    });
  }

  private static void writeFields(JsonGenerator json, FleetReport report) {
    FleetConfig config = report.config();
    json.writeNumberProperty("nodes", config.nodes());
    json.writeStringProperty("protocol", config.protocol().toString());
    json.writeStringProperty("map", config.map().toString());
    json.writeNumberProperty("loss", config.faultConfig().loss());
    json.writeNumberProperty("seed", report.seed());
    json.writeNumberProperty("transactions", config.load().messages());
    json.writeNumberProperty("rows", config.load().rows());
    json.writeNumberProperty("rate", config.load().rate());
    json.writeNumberProperty("delivered_share", report.delivered());
    write(json, "node_ms", report.perNode());
    write(json, "all_nodes_ms", report.allNodes());
    json.writeNumberProperty("extra_copies_per_node", report.extraCopies());
    json.writeNumberProperty("sends_per_delivery", report.sendsPerDelivery());
    json.writeNumberProperty("long_haul_share", report.longHaulShare());
    json.writeObjectPropertyStart("sent");
    report
        .traffic()
        .forEach((kind, amount) ->
            json.writeObjectPropertyStart(name(kind))
                .writeNumberProperty("messages", amount.messages())
                .writeNumberProperty("bytes", amount.bytes())
                .writeEndObject());
    json.writeEndObject();
    write(json, "connections", report.connections());
    write(json, "crash_detected_first_s", report.members().firstDetection());
    write(json, "crash_detected_s", report.members().detection());
    json.writeNumberProperty("false_suspicions", report.members().falseSuspicions());
    json.writeNumberProperty("false_deaths", report.members().falseDowns());
    json.writeNumberProperty("false_deaths_of_well", report.members().falseDownsOfHealthy());
    json.writeNumberProperty("false_verdicts_on_well", report.members().falseVerdictsOnHealthy());
    json.writeNumberProperty("to_send_max", report.queues().pending());
    json.writeNumberProperty("to_apply_max", report.queues().waiting());
    Duration recovery = report.recovery();
    if (recovery == null) {
      json.writeStringProperty("recovery_ms", "none");
    } else {
      json.writeNumberProperty("recovery_ms", recovery.toMillis());
    }
    json.writeNumberProperty("virtual_ms", report.virtual().toMillis());
    json.writeNumberProperty("processor_ms", report.cpuTime().toMillis());
    json.writeNumberProperty("events", report.events());
  }

  private static void write(JsonGenerator json, String name, Distribution distribution) {
    json.writeObjectPropertyStart(name).writeNumberProperty("count", distribution.count());
    if (distribution.count() > 0) {
      json.writeNumberProperty("p50", distribution.median());
      json.writeNumberProperty("p99", distribution.p99());
      json.writeNumberProperty("max", distribution.max());
    }
    json.writeEndObject();
  }

  private static String millis(Distribution distribution) {
    return distribution.count() == 0
        ? "none"
        : "p50 %.0f, p99 %.0f, max %.0f ms"
            .formatted(distribution.median(), distribution.p99(), distribution.max());
  }

  private static String seconds(Distribution distribution) {
    return "%.1f / %.1f s".formatted(distribution.median(), distribution.p99());
  }

  private static String share(double share) {
    return "%.4g %%".formatted(share * PERCENT);
  }

  private static String name(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static void row(StringBuilder text, String label, String value) {
    text.append("%-40s %s\n".formatted(label, value));
  }
}
