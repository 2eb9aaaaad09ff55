package dev.verdigris.discovery.xds;

import dev.verdigris.component.Component;
import dev.verdigris.component.HealthProblem;
import dev.verdigris.component.Metric;
import dev.verdigris.component.sockets.AddressSet;
import dev.verdigris.component.sockets.SocketBinder;
import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.lifecycle.ReloadFailedException;
import dev.verdigris.node.lifecycle.Scheduler;
import dev.verdigris.node.transport.CertificateExpiryMonitor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Serves xDS. Without an address, it loads neither gRPC nor Protocol Buffers.
final class XdsFrontEnd implements Component<XdsConfig> {
  private final Catalog catalog;
  private final Scheduler scheduler;
  private final CertificateExpiryMonitor expiry;
  private final XdsConfig config;
  private final Supplier<XdsConfig> latestConfig;
  private final XdsStats stats = new XdsStats();
  private final SocketBinder sockets;
  private volatile @Nullable AddressSet addresses;
  private volatile @Nullable XdsListener listener;

  /// The rules with which the listener opens, which may be after a reload. Guarded by this.
  private XdsConfig rules;

  /// @param latestConfig returns the keys as they were last reloaded
  XdsFrontEnd(
      Catalog catalog,
      Scheduler scheduler,
      CertificateExpiryMonitor expiry,
      XdsConfig config,
      Supplier<XdsConfig> latestConfig,
      SocketBinder sockets) {
    this.sockets = sockets;
    this.rules = config;
    this.scheduler = scheduler;
    this.expiry = expiry;
    this.latestConfig = latestConfig;
    this.catalog = catalog;
    this.config = config;
  }

  /// Listens on the initial address with the latest rules, so that a restart as a new actor does not
  /// briefly accept clients that a reload has locked out.
  @Override
  public void start() throws IOException {
    InetSocketAddress address = config.address();
    if (address != null) {
      remember(latestConfig.get());
      addresses = sockets.listen("xDS", List.of(address), this::open);
    }
  }

  private synchronized void remember(XdsConfig next) {
    InetSocketAddress address = config.address();
    if (address != null && next.address() != null && !next.exposes(address)) {
      rules = next;
    }
  }

  private synchronized AddressSet.Open open(InetSocketAddress address) throws IOException {
    try {
      XdsListener opened = openWithUsableRules(address);
      listener = opened;
      return new AddressSet.Open(opened.address(), opened::close);
    } catch (TlsException unusable) {
      throw new IOException(unusable.getMessage(), unusable);
    }
  }

  private XdsListener openWithUsableRules(InetSocketAddress address)
      throws IOException, TlsException {
    try {
      return new XdsListener(address, catalog, rules, stats, scheduler, expiry);
    } catch (TlsException unusable) {
      if (rules.equals(config)) {
        throw unusable;
      }
      // A reload that failed must not stop the node. The reload after the restart reports it.
      return new XdsListener(address, catalog, config, stats, scheduler, expiry);
    }
  }

  @Override
  public synchronized void reload(XdsConfig next) throws ReloadFailedException {
    remember(next);
    XdsListener started = listener;
    // Without an address, the listener runs until a restart, and keeps its certificates.
    if (started != null && next.address() != null) {
      started.reconfigure(next);
    }
  }

  @Override
  public void stop() {
    AddressSet started = addresses;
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
