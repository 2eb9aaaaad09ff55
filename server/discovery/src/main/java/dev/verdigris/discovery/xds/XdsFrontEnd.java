package dev.verdigris.discovery.xds;

import dev.verdigris.component.Component;
import dev.verdigris.component.HealthProblem;
import dev.verdigris.component.Metric;
import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.lifecycle.ReloadFailedException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Serves xDS. Without an address, it loads neither gRPC nor Protocol Buffers.
final class XdsFrontEnd implements Component<XdsConfig> {
  private final Catalog catalog;
  private final XdsConfig config;
  private final XdsStats stats = new XdsStats();
  private volatile @Nullable XdsListener listener;

  XdsFrontEnd(Catalog catalog, XdsConfig config) {
    this.catalog = catalog;
    this.config = config;
  }

  @Override
  public void start() throws IOException, TlsException {
    if (config.address() != null) {
      listener = new XdsListener(config.address(), catalog, config, stats);
    }
  }

  @Override
  public void reload(XdsConfig next) throws ReloadFailedException {
    XdsListener started = listener;
    if (started != null) {
      started.reconfigure(next);
    }
  }

  @Override
  public void stop() {
    XdsListener started = listener;
    if (started != null) {
      started.close();
    }
  }

  @Override
  public List<Metric> metrics() {
    return stats.metrics();
  }

  @Override
  public List<HealthProblem> healthProblems() {
    XdsListener started = listener;
    return started == null ? List.of() : started.problems();
  }

  @Override
  public List<InetSocketAddress> addresses() {
    XdsListener started = listener;
    return started == null ? List.of() : List.of(started.address());
  }
}
