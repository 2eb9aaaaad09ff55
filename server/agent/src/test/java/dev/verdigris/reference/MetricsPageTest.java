package dev.verdigris.reference;

import dev.verdigris.agent.Agent;
import dev.verdigris.client.AdminClient;
import dev.verdigris.config.Config;
import dev.verdigris.metrics.component.TelemetrySection;
import dev.verdigris.reference.GeneratedPage.Row;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Generates `metrics.md` from the names, types and help texts that a node exports.
class MetricsPageTest {
  private static final Pattern EXPORTED =
      Pattern.compile("^# HELP (\\w+) (.+)\n# TYPE \\1 (\\w+)$", Pattern.MULTILINE);

  /// These exist only after a garbage collection, so the page lists them in a table of their own.
  private static final Pattern GC_TIMES = Pattern.compile("jvm_gc_(pause|concurrent_phase_time).*");

  @Test
  void pageIsCurrent(@TempDir Path directory) throws Exception {
    var rows = new TreeMap<String, Row>();
    EXPORTED
        .matcher(scrape(directory))
        .results()
        .forEach(metric -> {
          String name = metric.group(1);
          rows.put(name, Row.of(name, "`" + name + "`", metric.group(3), metric.group(2)));
        });
    Set.copyOf(rows.keySet()).forEach(name -> rows.remove(name + "_max")); // part of a histogram
    rows.keySet().removeIf(GC_TIMES.asMatchPredicate());
    GeneratedPage.assertCurrent("metrics.md", List.copyOf(rows.values()));
  }

  private static String scrape(Path directory) throws Exception {
    String config =
        """
        db.path = '%1$s/state.db'
        api.bind_addr = '127.0.0.1:0'
        gossip.bind_addr = '127.0.0.1:0'
        gossip.plaintext = true
        admin.uds_path = '%1$s/admin.sock'
        telemetry.prometheus.addr = '127.0.0.1:0'
        discovery.node_name = 'a'
        discovery.dns_addr = '127.0.0.1:0'
        discovery.consul_api_addr = '127.0.0.1:0'
        """
            .formatted(directory);
    try (Agent _ = Agent.start(Config.parse(config, "test", Map.of()));
        AdminClient admin = AdminClient.connect(directory.resolve("admin.sock"))) {
      return String.valueOf(TelemetrySection.METRICS.send(admin).getFirst());
    }
  }
}
