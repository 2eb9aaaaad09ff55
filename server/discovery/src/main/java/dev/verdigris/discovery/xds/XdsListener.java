package dev.verdigris.discovery.xds;

import dev.verdigris.component.Component;
import dev.verdigris.component.HealthProblem;
import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.net.FailureReason;
import dev.verdigris.net.tls.Credentials;
import dev.verdigris.net.tls.ListenerIdentity;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.files.CertificateReloader;
import dev.verdigris.node.files.FileWatcher;
import dev.verdigris.node.lifecycle.ReloadFailedException;
import dev.verdigris.node.lifecycle.Scheduler;
import dev.verdigris.node.transport.CertificateExpiryMonitor;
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
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/// Runs an [XdsServer] at one address, and replaces it when its settings or certificate files
/// change. Clients then reconnect under the new rules, and keep their endpoints meanwhile.
final class XdsListener implements AutoCloseable {
  private static final System.Logger LOG = Component.logger(XdsListener.class);

  private static final int ENVOY_CURVE_BITS = 256;

  private final Catalog catalog;
  private final XdsStats stats;

  private final CertificateReloader reloader;
  private final CertificateExpiryMonitor expiry;
  private volatile List<HealthProblem> problems = List.of();
  private volatile InetSocketAddress address;
  private @Nullable XdsServer server; // confined to the reloader's calls until it is closed

  XdsListener(
      InetSocketAddress requested,
      Catalog catalog,
      XdsConfig config,
      XdsStats stats,
      Scheduler scheduler,
      CertificateExpiryMonitor expiry)
      throws IOException, TlsException {
    this.catalog = catalog;
    this.stats = stats;
    this.expiry = expiry;
    this.address = requested;
    this.reloader = new CertificateReloader(scheduler, XdsServer.TLS_SECTION);
    reloader.load(files(config.tls()), () -> restart(config));
    LOG.log(Level.INFO, "serving xDS address={0} tls={1}", address, config.tls() != null);
  }

  InetSocketAddress address() {
    return address;
  }

  List<HealthProblem> problems() {
    return problems;
  }

  void reconfigure(XdsConfig next) throws ReloadFailedException {
    // The new settings were validated against their own address, which applies after a restart.
    if (next.exposes(address)) {
      var problem = new IOException(XdsSection.exposureMessage(address));
      throw new ReloadFailedException(
          "the previous xDS settings remain in effect until a restart, because "
              + FailureReason.of(problem),
          problem);
    }
    try {
      reloader.load(files(next.tls()), () -> restart(next));
    } catch (IOException | TlsException problem) {
      throw new ReloadFailedException(
          "cannot apply the new xDS settings: " + FailureReason.of(problem), problem);
    }
  }

  @Override
  public void close() {
    reloader.close();
    Objects.requireNonNull(server).close();
  }

  /// Restarts the server if a certificate file has changed, or if the last restart failed.
  void restartIfNeeded() {
    reloader.poll();
  }

  /// Leaves the server running if the certificates of `next` are unusable.
  private void restart(XdsConfig next) throws IOException, TlsException {
    XdsConfig.Tls files = next.tls();
    if (files == null) {
      replaceServer(next, null);
      expiry.track(XdsServer.TLS_SECTION, List.of());
    } else {
      var identity = ListenerIdentity.load(files.own(), files.caFile(), files.crlFiles());
      replaceServer(next, tls(files, identity));
      expiry.track(XdsServer.TLS_SECTION, identity.certificates());
    }
  }

  private void replaceServer(XdsConfig next, @Nullable SslContext tls) throws IOException {
    if (server == null) {
      server = new XdsServer(address, catalog, next, tls, XdsLimits.DEFAULT, stats);
      address = server.address();
      return;
    }
    server.close();
    try {
      server = new XdsServer(address, catalog, next, tls, XdsLimits.DEFAULT, stats);
      problems = List.of();
    } catch (IOException failure) {
      if (problems.isEmpty()) {
        problems = List.of(new HealthProblem(Instant.now(), FailureReason.of(failure)));
      }
      reloader.watch(new FileWatcher(files(next.tls())), () -> restart(next));
      reloader.retry();
      throw failure;
    }
  }

  private static List<Path> files(XdsConfig.@Nullable Tls tls) {
    var files = new ArrayList<Path>();
    if (tls != null) {
      files.add(tls.own().certificate());
      files.add(tls.own().key());
      files.addAll(tls.crlFiles());
      if (tls.caFile() != null) {
        files.add(tls.caFile());
      }
    }
    return files;
  }

  private static SslContext tls(XdsConfig.Tls files, ListenerIdentity identity) throws IOException {
    Credentials own = identity.own();
    if (own.key() instanceof ECKey key
        && key.getParams().getOrder().bitLength() > ENVOY_CURVE_BITS) {
      LOG.log(
          Level.WARNING,
          "Envoy rejects the curve of the xDS certificate by default; create one with `verdigris"
              + " tls server generate` file={0}",
          files.own().certificate());
    }
    SslContextBuilder builder = SslContextBuilder.forServer(own.key(), own.chain());
    TrustManager clients = identity.clientTrustManager();
    if (clients != null) {
      builder.clientAuth(ClientAuth.REQUIRE).trustManager(clients);
    }
    return GrpcSslContexts.configure(builder, SslProvider.JDK).build();
  }
}
