package dev.verdigris.postgres.component;

import dev.verdigris.component.Component;
import dev.verdigris.component.ComponentContext;
import dev.verdigris.config.PostgresConfig;
import dev.verdigris.config.PostgresConfig.Tls;
import dev.verdigris.net.FailureReason;
import dev.verdigris.net.tls.ListenerIdentity;
import dev.verdigris.net.tls.Revocations;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.files.CertificateReloader;
import dev.verdigris.node.files.FileWatcher;
import dev.verdigris.node.lifecycle.ReloadFailedException;
import dev.verdigris.node.lifecycle.Scheduler;
import dev.verdigris.node.transport.CertificateExpiryMonitor;
import dev.verdigris.node.transport.Certificates;
import dev.verdigris.postgres.PostgresServer;
import dev.verdigris.postgres.sql.command.Dialect;
import dev.verdigris.postgres.startup.ListenerConfig;
import dev.verdigris.postgres.startup.ServerTls;
import dev.verdigris.schema.Ddl;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The listeners of `[api.pg]`. Reloads their certificates when the files change.
final class PostgresListeners implements AutoCloseable {
  private static final System.Logger LOG = Component.logger(PostgresListeners.class);

  private record Certificate(Tls files, ServerTls tls) {}

  private final PostgresServer server;
  private final Supplier<Dialect> defaultDialect;
  private final CertificateReloader reloader;
  private final CertificateExpiryMonitor expiry;
  private final Scheduler.Task crlWarnings;
  private volatile List<Certificate> certificates;

  /// @param config has at least one listener
  PostgresListeners(PostgresConfig config, ComponentContext context)
      throws IOException, TlsException {
    defaultDialect =
        () -> context.node().schema().ddl() == Ddl.CLUSTER ? Dialect.POSTGRES : Dialect.SQLITE;
    FileWatcher baseline = watcher(config);
    var loaded = new ArrayList<Certificate>();
    certificates = loaded;
    server =
        PostgresServer.start(
            listenerConfigs(config, loaded),
            context.node().store(),
            context.node().positions(),
            context.identities(),
            context.spillDirectory(),
            new ObserverAdapter(context.clientObserver()),
            context.sockets());
    LOG.log(Level.INFO, "serving the PostgreSQL protocol addresses={0}", server.addresses());
    expiry = context.node().certificateExpiry();
    Scheduler scheduler = context.node().scheduler();
    reloader = new CertificateReloader(scheduler, "api.pg");
    reloader.watch(baseline, () -> reload(loaded));
    trackExpiry();
    crlWarnings =
        scheduler.repeat(
            "certificate-expiry",
            Duration.ZERO,
            Certificates.WARNING_INTERVAL,
            this::warnOfExpiredCrls);
  }

  /// Returns the listening addresses, with their actual ports.
  List<InetSocketAddress> addresses() {
    return server.addresses();
  }

  /// Applies new settings to future connections. The listening addresses do not change.
  void reconfigure(PostgresConfig config) throws ReloadFailedException {

    try {
      FileWatcher baseline = watcher(config);
      var loaded = new ArrayList<Certificate>();
      server.reconfigure(listenerConfigs(config, loaded));
      certificates = loaded;
      reloader.watch(baseline, () -> reload(loaded));
      trackExpiry();
    } catch (TlsException | IllegalArgumentException problem) {
      throw new ReloadFailedException(
          "the certificates of api.pg cannot be used, so the previous settings remain in effect: "
              + FailureReason.of(problem),
          problem);
    }
  }

  /// @param loaded receives the certificates of all listeners
  private List<ListenerConfig> listenerConfigs(PostgresConfig config, List<Certificate> loaded)
      throws TlsException {
    var configs = new ArrayList<ListenerConfig>();
    for (PostgresConfig.Listener listener : config.listeners()) {
      Certificate tls = listener.tls() == null ? null : loadCertificate(listener.tls());
      if (tls != null) {
        loaded.add(tls);
      }
      configs.add(
          new ListenerConfig(
              listener.bindAddr(),
              listener.readonly(),
              listener.trust(),
              listener::serves,
              tls == null ? null : tls.tls(),
              listener.connectionsMax(),
              listener.idleTransaction(),
              listener.messageMaxBytes(),
              () -> Objects.requireNonNullElseGet(listener.dialect(), defaultDialect)));
    }
    return configs;
  }

  static boolean isUsable(Tls files) {
    try {
      loadCertificate(files);
      return true;
    } catch (TlsException | IllegalArgumentException _) {
      return false;
    }
  }

  private static Certificate loadCertificate(Tls files) throws TlsException {
    return new Certificate(files, new ServerTls(loadIdentity(files), files.verifyClient()));
  }

  private static FileWatcher watcher(PostgresConfig config) {
    var paths = new ArrayList<Path>();
    for (PostgresConfig.Listener listener : config.listeners()) {
      if (listener.tls() instanceof Tls(var own, var caFile, var crlFiles, _)) {
        paths.addAll(List.of(own.certificate(), own.key()));
        Stream.ofNullable(caFile).forEach(paths::add);
        paths.addAll(crlFiles);
      }
    }
    return new FileWatcher(paths);
  }

  private static ListenerIdentity loadIdentity(Tls files) throws TlsException {
    return ListenerIdentity.load(files.own(), files.caFile(), files.crlFiles());
  }

  private synchronized void trackExpiry() {
    expiry.track(
        ServerTls.SECTION,
        certificates.stream()
            .flatMap(each -> each.tls().identity().certificates().stream())
            .distinct()
            .toList());
  }

  private void warnOfExpiredCrls() {
    for (Certificate each : certificates) {
      try {
        CertificateExpiryMonitor.logOverdueLists(
            Revocations.load(each.files().crlFiles()), Instant.now());
      } catch (TlsException problem) {
        LOG.log(
            Level.WARNING,
            "cannot read a revocation list of api.pg, keeping the previous one reason={0}",
            problem.getMessage());
      }
    }
  }

  /// The unusable files of one listener do not keep the others from being reloaded.
  private void reload(List<Certificate> certificates) throws TlsException {
    TlsException failure = null;
    for (Certificate each : certificates) {
      try {
        each.tls().reload(loadIdentity(each.files()));
      } catch (TlsException unusable) {
        failure = unusable;
      }
    }
    trackExpiry();
    if (failure != null) {
      throw failure;
    }
  }

  @Override
  public void close() {
    crlWarnings.close();
    reloader.close();
    server.close();
  }
}
