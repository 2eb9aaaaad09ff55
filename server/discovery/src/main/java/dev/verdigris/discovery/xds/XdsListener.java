package dev.verdigris.discovery.xds;

import dev.verdigris.component.Component;
import dev.verdigris.component.HealthProblem;
import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.net.LoggingTrustManager;
import dev.verdigris.net.tls.Credentials;
import dev.verdigris.net.tls.Revocations;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.files.FileWatcher;
import dev.verdigris.node.lifecycle.ReloadFailedException;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.interfaces.ECKey;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Runs an [XdsServer] at one address, and replaces it when its settings or certificate files
/// change. Clients then reconnect under the new rules, and keep their endpoints meanwhile.
final class XdsListener implements AutoCloseable {
  private static final System.Logger LOG = Component.logger(XdsListener.class);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(10);

  private static final int ENVOY_CURVE_BITS = 256;

  private final Catalog catalog;
  private final XdsStats stats;
  private final InetSocketAddress address;
  private final Thread poller;
  private volatile List<HealthProblem> problems = List.of();

  // Guarded by this.
  private XdsConfig config;
  private FileWatcher certificateFiles;
  private XdsServer server;
  private boolean closed;

  XdsListener(InetSocketAddress requested, Catalog catalog, XdsConfig config, XdsStats stats)
      throws IOException, TlsException {
    this.catalog = catalog;
    this.stats = stats;
    this.config = config;
    this.certificateFiles = watcher(config.tls());
    this.server =
        new XdsServer(requested, catalog, config, tls(config.tls()), XdsLimits.DEFAULT, stats);
    this.address = server.address();
    LOG.log(Level.INFO, "serving xDS address={0} tls={1}", address, config.tls() != null);
    this.poller = Thread.ofVirtual().name("xds-certificates").start(this::poll);
  }

  InetSocketAddress address() {
    return address;
  }

  List<HealthProblem> problems() {
    return problems;
  }

  synchronized void reconfigure(XdsConfig next) throws ReloadFailedException {
    // The new settings were validated against their own address, which applies after a restart.
    if (next.exposes(address)) {
      var problem = new IOException(XdsSection.exposureMessage(address));
      throw new ReloadFailedException(
          "the previous xDS settings remain in effect until a restart, because "
              + problem.getMessage(),
          problem);
    }
    try {
      restart(next);
    } catch (IOException | TlsException problem) {
      throw new ReloadFailedException(
          "cannot apply the new xDS settings: " + problem.getMessage(), problem);
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    poller.interrupt();
    server.close();
  }

  private void poll() {
    try {
      while (true) {
        Thread.sleep(POLL_INTERVAL);
        restartIfNeeded();
      }
    } catch (InterruptedException _) {
      // The listener was closed.
    }
  }

  /// Restarts the server if a certificate file has changed, or if the last restart failed.
  synchronized void restartIfNeeded() {
    if (!closed && (certificateFiles.pollForChange() || !problems.isEmpty())) {
      try {
        restart(config);
        LOG.log(Level.INFO, "restarted the xDS listener with its current certificates");
      } catch (IOException | TlsException problem) {
        LOG.log(Level.WARNING, "cannot reload the xDS listener reason={0}", problem.getMessage());
      }
    }
  }

  /// Leaves the server running if the certificates of `next` are unusable.
  private void restart(XdsConfig next) throws IOException, TlsException {
    FileWatcher files = watcher(next.tls());
    SslContext tls = tls(next.tls());
    config = next;
    certificateFiles = files;
    server.close();
    try {
      server = new XdsServer(address, catalog, next, tls, XdsLimits.DEFAULT, stats);
      problems = List.of();
    } catch (IOException failure) {
      if (problems.isEmpty()) {
        problems = List.of(new HealthProblem(Instant.now(), String.valueOf(failure.getMessage())));
      }
      throw failure;
    }
  }

  private static FileWatcher watcher(XdsConfig.@Nullable Tls tls) {
    var files = new ArrayList<Path>();
    if (tls != null) {
      files.add(tls.own().certificate());
      files.add(tls.own().key());
      files.addAll(tls.crlFiles());
      if (tls.caFile() != null) {
        files.add(tls.caFile());
      }
    }
    return new FileWatcher(files);
  }

  private static @Nullable SslContext tls(XdsConfig.@Nullable Tls files)
      throws IOException, TlsException {
    if (files == null) {
      return null;
    }
    Credentials own = Credentials.load(files.own());
    if (own.key() instanceof ECKey key
        && key.getParams().getOrder().bitLength() > ENVOY_CURVE_BITS) {
      LOG.log(
          Level.WARNING,
          "Envoy rejects the curve of the xDS certificate by default; create one with `verdigris"
              + " tls server generate` file={0}",
          files.own().certificate());
    }
    SslContextBuilder builder = SslContextBuilder.forServer(own.key(), own.chain());
    if (files.caFile() != null) {
      var revocations = Revocations.load(files.crlFiles());
      builder
          .clientAuth(ClientAuth.REQUIRE)
          .trustManager(
              LoggingTrustManager.ofClients(revocations.authorities(files.caFile()), revocations));
    }
    return GrpcSslContexts.configure(builder, SslProvider.JDK).build();
  }
}
