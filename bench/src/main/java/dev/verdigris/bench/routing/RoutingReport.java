package dev.verdigris.bench.routing;

import dev.verdigris.bench.harness.Json;
import dev.verdigris.bench.harness.Report;
import dev.verdigris.bench.harness.ReportHeader;
import dev.verdigris.bench.harness.Rounds;
import dev.verdigris.bench.harness.Row;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/// The results of [RoutingBench], with a table for each product that the first is compared with.
public final class RoutingReport implements Report {
  /// The name of the first product while it routes by the view.
  public static final String WITH_VIEW = "verdigris_hosts";

  /// One round of one product.
  record Sample(String product, Map<String, Double> figures) {
    String summary() {
      return figures.entrySet().stream()
          .map(figure -> figure.getKey() + " " + Rounds.format(figure.getValue()))
          .collect(Collectors.joining("; ", product + ": ", ""));
    }
  }

  private final ReportHeader header;
  private final Fleet fleet;
  private final List<Sample> samples;

  RoutingReport(ReportHeader header, Fleet fleet, List<Sample> samples) {
    this.header = header;
    this.fleet = fleet;
    this.samples = List.copyOf(samples);
  }

  @Override
  public String table() {
    var text =
        new StringBuilder(
            "Routing to %,d machines on %d hosts, as median (range). CPU time is the node's.\n"
                .formatted(fleet.machines(), fleet.hosts()));
    List<String> products = samples.stream().map(Sample::product).distinct().toList();
    List<String> others =
        products.stream().skip(1).filter(name -> !name.equals(WITH_VIEW)).toList();
    for (String other : others.isEmpty() ? List.of("") : others) {
      appendTable(text, "With the column hosts.up", products.getFirst(), other);
    }
    if (products.contains(WITH_VIEW)) {
      appendTable(text, "With the view verdigris_hosts, and members that fail", WITH_VIEW, "");
    }
    return text.toString();
  }

  private void appendTable(StringBuilder text, String title, String product, String other) {
    text.append('\n').append(title).append('\n').append(Row.heading(other)).append('\n');
    for (String figure : roundsOf(product).getFirst().figures().keySet()) {
      var row = new Row(figure, values(product, figure), values(other, figure), null);
      text.append(row.line()).append('\n');
    }
  }

  private List<Sample> roundsOf(String product) {
    return samples.stream().filter(sample -> sample.product().equals(product)).toList();
  }

  private List<Double> values(String product, String figure) {
    return roundsOf(product).stream()
        .map(sample -> Objects.requireNonNull(sample.figures().get(figure)))
        .toList();
  }

  @Override
  public String json() {
    return header.json(
        "hosts",
        fleet.hosts(),
        "machines",
        fleet.machines(),
        "results",
        samples.stream()
            .map(sample -> Json.object("product", sample.product(), "figures", sample.figures()))
            .toList());
  }
}
