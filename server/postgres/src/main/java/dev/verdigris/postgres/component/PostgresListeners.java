package dev.verdigris.postgres.component;

import dev.verdigris.component.Component;
import dev.verdigris.component.ComponentContext;
import dev.verdigris.config.PostgresConfig;
import dev.verdigris.config.PostgresConfig.Tls;
import dev.verdigris.net.LoggingTrustManager;
import dev.verdigris.net.tls.Credentials;
import dev.verdigris.net.tls.Revocations;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.files.FileWatcher;
import dev.verdigris.node.lifecycle.ReloadFailedException;
import dev.verdigris.node.transport.CertificateExpiryWarner;
import dev.verdigris.node.transport.Certificates;
import dev.verdigris.postgres.ListenerConfig;
import dev.verdigris.postgres.PostgresServer;
import dev.verdigris.postgres.ServerTls;
import dev.verdigris.postgres.sql.Dialect;
import dev.verdigris.schema.Ddl;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The listeners of `[api.pg]`. Reloads their certificates when the files change.
final class PostgresListeners implements AutoCloseable {
  private static final System.Logger LOG = Component.logger(PostgresListeners.class);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(10);

  private record WatchedCertificate(Tls files, ServerTls tls, FileWatcher changes) {}

  private final PostgresServer server;
  private final Supplier<Dialect> defaultDialect;
  private volatile List<WatchedCertificate> certificates;
  private @Nullable Thread thread;

  private PostgresListeners(
      PostgresServer server,
      Supplier<Dialect> defaultDialect,
      List<WatchedCertificate> certificates) {
    this.defaultDialect = defaultDialect;
    this.server = server;
    this.certificates = certificates;
  }

  /// @param config has at least one listener
  static PostgresListeners start(PostgresConfig config, ComponentContext context)
      throws IOException, TlsException {
    var certificates = new ArrayList<WatchedCertificate>();
    Supplier<Dialect> defaultDialect =
        () -> context.node().schema().ddl() == Ddl.CLUSTER ? Dialect.POSTGRES : Dialect.SQLITE;
    var server =
        PostgresServer.start(
            listenerConfigs(config, defaultDialect, certificates),
            context.node().store(),
            context.node().positions(),
            context.identities(),
            context.spillDirectory(),
            new ObserverAdapter(context.clientObserver()));
    LOG.log(Level.INFO, "serving the PostgreSQL protocol addresses={0}", server.addresses());
    var listeners = new PostgresListeners(server, defaultDialect, List.copyOf(certificates));
    listeners.watch();
    return listeners;
  }

  /// Returns the listening addresses, with their actual ports.
  List<InetSocketAddress> addresses() {
    return server.addresses();
  }

  /// Applies new settings to future connections. The listening addresses do not change.
  void reconfigure(PostgresConfig config) throws ReloadFailedException {

    try {
      var next = new ArrayList<WatchedCertificate>();
      server.reconfigure(listenerConfigs(config, defaultDialect, next));
      certificates = List.copyOf(next);
    } catch (TlsException | IllegalArgumentException problem) {
      throw new ReloadFailedException(
          "the certificates of api.pg cannot be used, so the previous settings remain in effect: "
              + problem.getMessage(),
          problem);
    }
  }

  /// @param certificates receives the certificates of all listeners
  private static List<ListenerConfig> listenerConfigs(
      PostgresConfig config,
      Supplier<Dialect> defaultDialect,
      List<WatchedCertificate> certificates)
      throws TlsException {
    var configs = new ArrayList<ListenerConfig>();
    for (PostgresConfig.Listener listener : config.listeners()) {
      WatchedCertificate tls = listener.tls() == null ? null : loadCertificate(listener.tls());
      if (tls != null) {
        certificates.add(tls);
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

  private static WatchedCertificate loadCertificate(Tls files) throws TlsException {
    var changes =
        new FileWatcher(
            Stream.of(
                    Stream.of(files.own().certificate(), files.own().key()),
                    Stream.ofNullable(files.caFile()),
                    files.crlFiles().stream())
                .flatMap(each -> each)
                .toList());
    Credentials credentials = Credentials.load(files.own());
    try {
      var tls =
          new ServerTls(
              credentials.key(),
              credentials.chain(),
              clientTrustManager(files),
              files.verifyClient());
      return new WatchedCertificate(files, tls, changes);
    } catch (GeneralSecurityException invalid) {
      throw new IllegalArgumentException("api.pg.tls cannot be used: " + invalid, invalid);
    }
  }

  /// Returns the trust manager for client certificates, or null if none are requested.
  private static @Nullable LoggingTrustManager clientTrustManager(Tls files) throws TlsException {
    if (files.caFile() == null) {
      return null;
    }
    var revocations = Revocations.load(files.crlFiles());
    return LoggingTrustManager.ofClients(revocations.authorities(files.caFile()), revocations);
  }

  private void watch() {
    thread =
        Thread.ofVirtual()
            .name("postgres-certificates")
            .start(
                () -> {
                  Instant remindAt = Instant.MIN;
                  try {
                    while (true) {
                      Thread.sleep(POLL_INTERVAL);
                      certificates.forEach(PostgresListeners::reloadIfChanged);
                      if (Instant.now().isAfter(remindAt)) {
                        certificates.forEach(PostgresListeners::warnOfExpiredCrls);
                        remindAt = Instant.now().plus(Certificates.WARNING_INTERVAL);
                      }
                    }
                  } catch (InterruptedException _) {
                    Thread.currentThread().interrupt(); // the listeners were closed
                  }
                });
  }

  private static void warnOfExpiredCrls(WatchedCertificate each) {
    try {
      CertificateExpiryWarner.logWarnings(Revocations.load(each.files().crlFiles()), Instant.now());
    } catch (TlsException problem) {
      LOG.log(
          Level.WARNING,
          "cannot read a revocation list of api.pg, keeping the previous one reason={0}",
          problem.getMessage());
    }
  }

  private static void reloadIfChanged(WatchedCertificate each) {
    if (!each.changes().pollForChange()) {
      return;
    }
    try {
      Credentials credentials = Credentials.load(each.files().own());
      each.tls().reload(credentials.key(), credentials.chain(), clientTrustManager(each.files()));
      LOG.log(Level.INFO, "reloaded the certificates of api.pg");
    } catch (TlsException | GeneralSecurityException problem) {
      LOG.log(
          Level.WARNING,
          "cannot reload the certificates of api.pg, keeping the previous ones reason={0}",
          problem.getMessage());
    }
  }

  @Override
  public void close() {
    if (thread != null) {
      thread.interrupt();
    }
    server.close();
  }
}
