package dev.verdigris.bench.routing;

import dev.verdigris.bench.harness.ProductSandbox;
import dev.verdigris.bench.harness.ReportHeader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Measures each product in turn with the column `hosts.up`, and then the first product once with
/// the view `verdigris_hosts`.
///
/// @param programs the command line of each product by its name; the first is compared with the others
/// @param withView starts a node whose hosts really fail; null to leave that out
public record RoutingBench(
    Map<String, List<String>> programs,
    Fleet fleet,
    int rounds,
    ProxyNode.@Nullable Factory withView,
    Consumer<String> progress) {
  public RoutingReport run() throws IOException, InterruptedException {
    ReportHeader header = ReportHeader.begin("routing");
    List<RoutingReport.Sample> samples = measureWithColumn();
    if (withView != null) {
      progress.accept("starting a node among " + fleet.hosts() + " members");
      try (ProductSandbox sandbox = newSandbox();
          ProxyNode node = withView.start(sandbox, programs.values().iterator().next(), fleet)) {
        samples.add(measure(RoutingReport.WITH_VIEW, node));
      }
    }
    return new RoutingReport(header.finish(), fleet, samples);
  }

  private List<RoutingReport.Sample> measureWithColumn() throws IOException, InterruptedException {
    var samples = new ArrayList<RoutingReport.Sample>();
    var sandboxes = new ArrayList<ProductSandbox>();
    try {
      var nodes = new HashMap<String, NodeWithColumn>();
      for (Map.Entry<String, List<String>> each : programs.entrySet()) {
        progress.accept("loading " + fleet.machines() + " machines into " + each.getKey());
        sandboxes.add(newSandbox());
        nodes.put(each.getKey(), NodeWithColumn.load(sandboxes.getLast(), each.getValue(), fleet));
      }
      var order = new ArrayList<>(programs.keySet());
      for (int round = 0; round < rounds; round++) {
        for (String product : order) {
          try (NodeWithColumn node = Objects.requireNonNull(nodes.get(product)).start()) {
            samples.add(measure(product, node));
          }
        }
        Collections.rotate(order, 1);
      }
    } finally {
      sandboxes.forEach(ProductSandbox::close);
    }
    return samples;
  }

  private ProductSandbox newSandbox() throws IOException {
    var sandbox = new ProductSandbox(progress);
    Runtime.getRuntime().addShutdownHook(new Thread(sandbox::close));
    return sandbox;
  }

  private RoutingReport.Sample measure(String product, ProxyNode node)
      throws IOException, InterruptedException {
    var sample = new RoutingReport.Sample(product, new RoutingRound(node, fleet).run());
    progress.accept(sample.summary());
    return sample;
  }
}
