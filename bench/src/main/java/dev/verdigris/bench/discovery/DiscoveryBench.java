package dev.verdigris.bench.discovery;

import dev.verdigris.bench.harness.Cluster;
import dev.verdigris.bench.harness.ProductSandbox;
import dev.verdigris.bench.harness.ReportHeader;
import dev.verdigris.bench.harness.Row;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs the selected workloads. The two three-node clusters are started when first needed, and the
/// one that is not being measured stays idle.
public final class DiscoveryBench {
  private final DiscoverySettings settings;
  private final ProductSandbox sandbox;
  private @Nullable Cluster verdigris;
  private @Nullable Cluster consul;
  private String consulVersion = "Consul";

  private DiscoveryBench(DiscoverySettings settings, ProductSandbox sandbox) {
    this.settings = settings;
    this.sandbox = sandbox;
  }

  /// Runs the benchmark. A workload that fails is reported, and the others still run.
  public static DiscoveryReport run(DiscoverySettings settings, Consumer<String> progress)
      throws IOException, InterruptedException {
    ReportHeader header = ReportHeader.begin("discovery");
    var results = new ArrayList<DiscoveryReport.Result>();
    try (var sandbox = new ProductSandbox(cacheDirectory(), progress)) {
      var cleanUp = new Thread(sandbox::close, "clean-up");
      Runtime.getRuntime().addShutdownHook(cleanUp);
      var bench = new DiscoveryBench(settings, sandbox);
      for (Workload workload : Workload.values()) {
        if (settings.workloads().contains(workload)) {
          progress.accept(header.finish().elapsed().toSeconds() + " s: " + workload.label());
          results.add(bench.attempt(workload));
          results.getLast().rows().forEach(row -> progress.accept(row.line()));
        }
      }
    }

    return new DiscoveryReport(header.finish(), settings, results);
  }

  /// Returns Consul's executable, which is installed on first use.
  public static Path installConsul(Consumer<String> progress)
      throws IOException, InterruptedException {
    try (var sandbox = new ProductSandbox(cacheDirectory(), progress)) {
      return Products.installConsul(sandbox);
    }
  }

  private static Path cacheDirectory() {
    Map<String, String> environment = System.getenv();
    String caches =
        environment.getOrDefault("XDG_CACHE_HOME", System.getProperty("user.home") + "/.cache");
    return Path.of(
        environment.getOrDefault("VERDIGRIS_DISCOVERY_CACHE", caches + "/verdigris-discovery"));
  }

  private DiscoveryReport.Result attempt(Workload workload) throws InterruptedException {
    try {
      List<Row> rows = measure(workload);
      return new DiscoveryReport.Result(workload, baseline(workload), rows, null);
    } catch (IOException | RuntimeException failure) {
      sandbox.reportProgress(workload.label() + " failed: " + failure);
      return new DiscoveryReport.Result(
          workload, baseline(workload), List.of(), failure.toString());
    }
  }

  private String baseline(Workload workload) {
    return switch (workload) {
      case COLD, DNS, HEALTH_3, HEALTH_100, PROPAGATION, FAILOVER, CHECKS -> consulVersion;
      case CGROUP -> "none";
      case POLICY -> "without a policy";
      case WATCHERS -> "without watchers";
      case LARGE_SERVICE -> "a service of 5";
      case CATALOG_SIZE, CATALOG_REGISTER -> "1,000 instances";
      case CATALOG_JOIN -> "a tenth of the instances";
      case HISTORY -> "without a history";
      case STALE_RETURN -> "a snapshot join";
    };
  }

  private List<Row> measure(Workload workload) throws IOException, InterruptedException {
    return switch (workload) {
      case COLD ->
          ColdLatency.compare(
              settings,
              round -> Products.startVerdigris(sandbox, "cold" + round + "-", 3),
              _ -> startConsul());
      case DNS -> dns();
      case HEALTH_3 -> health(3);
      case HEALTH_100 -> health(100);
      case POLICY -> PolicyCost.measure(settings, sandbox);
      case PROPAGATION -> Propagation.compare(settings, verdigris(), consul());
      case WATCHERS -> IdleWatchers.measure(settings, verdigris());
      case FAILOVER -> Failover.compare(settings, verdigris(), consul());
      case CHECKS -> CheckCost.compare(settings, verdigris(), consul());
      case CGROUP -> footprint().confined();
      case LARGE_SERVICE -> catalogSize().statusChanges();
      case CATALOG_SIZE -> catalogSize().lookups();
      case CATALOG_REGISTER -> catalogSize().register();
      case CATALOG_JOIN -> catalogSize().join();
      case HISTORY -> {
        stopClusters();
        yield new HistoryCost(settings, sandbox).measure();
      }
      case STALE_RETURN -> {
        stopClusters();
        yield StaleReturn.measure(settings, sandbox);
      }
    };
  }

  private List<Row> dns() throws IOException, InterruptedException {
    var service = new Service("resolved", 0, 3);
    Lookups subject = lookups(verdigris(), service);
    Lookups baseline = lookups(consul(), service);
    return Lookups.rows(
        Turns.afterWarmUp(settings, subject::dns, baseline::dns),
        "DNS queries",
        Row.Target.ratioAtLeast(3));
  }

  private List<Row> health(int instances) throws IOException, InterruptedException {
    var service = new Service("listed-" + instances, 0, instances);
    Lookups subject = lookups(verdigris(), service);
    Lookups baseline = lookups(consul(), service);
    return Lookups.rows(
        Turns.afterWarmUp(settings, subject::http, baseline::http),
        "HTTP lookups of " + instances + " instances",
        Row.Target.ratioAtLeast(5));
  }

  private static Lookups lookups(Cluster cluster, Service service)
      throws IOException, InterruptedException {
    service.registerWith(cluster);
    return new Lookups(cluster.leaderFirst().getFirst(), List.of(service));
  }

  private Cluster verdigris() throws IOException, InterruptedException {
    if (verdigris == null) {
      verdigris = Products.startVerdigris(sandbox, "node", 3);
    }
    return verdigris;
  }

  private Cluster consul() throws IOException, InterruptedException {
    if (consul == null) {
      consul = startConsul();
    }
    return consul;
  }

  private Cluster startConsul() throws IOException, InterruptedException {
    Path program = settings.consul() == null ? Products.installConsul(sandbox) : settings.consul();
    consulVersion =
        sandbox.run(new ProcessBuilder(program.toString(), "version")).split("\n", 2)[0];
    return Products.startConsul(sandbox, program, 3);
  }

  private Footprint footprint() throws InterruptedException {
    stopClusters();
    return new Footprint(settings, sandbox);
  }

  private CatalogSize catalogSize() throws InterruptedException {
    stopClusters();
    return new CatalogSize(settings, sandbox);
  }

  /// Stops the two clusters, because the remaining workloads start their own.
  private void stopClusters() throws InterruptedException {
    if (verdigris != null) {
      verdigris.kill();
    }
    if (consul != null) {
      consul.kill();
    }
  }
}
