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
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The addresses of `[api.pg]`, with their certificates, which are taken up when they are renewed
/// on disk.
final class PostgresListeners implements AutoCloseable {
  private static final System.Logger LOG = Component.logger(PostgresListeners.class);
  private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(10);

  private record Renewed(Tls files, ServerTls tls, FileWatcher changes) {}

  private final PostgresServer server;
  private volatile List<Renewed> certificates;
  private @Nullable Thread thread;

  private PostgresListeners(PostgresServer server, List<Renewed> certificates) {
    this.server = server;
    this.certificates = certificates;
  }

  /// @param config has at least one listener
  static PostgresListeners start(PostgresConfig config, ComponentContext context)
      throws IOException, TlsException {
    var certificates = new ArrayList<Renewed>();
    var server =
        PostgresServer.start(
            rules(config, certificates),
            context.node().store(),
            context.identities(),
            context.spillDirectory(),
            new ObserverAdapter(context.clientObserver()));
    LOG.log(Level.INFO, "clients of PostgreSQL can connect addresses={0}", server.addresses());
    var listeners = new PostgresListeners(server, List.copyOf(certificates));
    listeners.watch();
    return listeners;
  }

  /// Where they are.
  List<InetSocketAddress> addresses() {
    return server.addresses();
  }

  /// Has clients that connect from now on follow other rules, at the addresses there are.
  void use(PostgresConfig config) throws ReloadFailedException {

    try {
      var next = new ArrayList<Renewed>();
      server.reconfigure(rules(config, next));
      certificates = List.copyOf(next);
    } catch (TlsException | IllegalArgumentException problem) {
      throw new ReloadFailedException(
          "the certificates of api.pg cannot be used, what held there before"
              + " still does: "
              + problem.getMessage(),
          problem);
    }
  }

  /// @param certificates is given those of all listeners
  private static List<ListenerConfig> rules(PostgresConfig config, List<Renewed> certificates)
      throws TlsException {
    var rules = new ArrayList<ListenerConfig>();
    for (PostgresConfig.Listener listener : config.listeners()) {
      Renewed tls = listener.tls() == null ? null : certificate(listener.tls());
      if (tls != null) {
        certificates.add(tls);
      }
      rules.add(
          new ListenerConfig(
              listener.bindAddr(),
              listener.readonly(),
              listener.trust(),
              listener::serves,
              tls == null ? null : tls.tls(),
              listener.connectionsMax(),
              listener.idleTransaction(),
              listener.messageMaxBytes()));
    }
    return rules;
  }

  private static Renewed certificate(Tls files) throws TlsException {
    var changes =
        new FileWatcher(
            Stream.of(
                    Stream.of(files.own().certificate(), files.own().key()),
                    Stream.ofNullable(files.caFile()),
                    files.crlFiles().stream())
                .flatMap(each -> each)
                .toList());
    Credentials own = Credentials.load(files.own());
    try {
      var tls = new ServerTls(own.key(), own.chain(), clients(files), files.verifyClient());
      return new Renewed(files, tls, changes);
    } catch (GeneralSecurityException unfit) {
      throw new IllegalArgumentException("api.pg.tls cannot be used: " + unfit, unfit);
    }
  }

  /// Who checks their certificates; null if none are asked for.
  private static @Nullable LoggingTrustManager clients(Tls files) throws TlsException {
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
                      Thread.sleep(BETWEEN_LOOKS);
                      certificates.forEach(PostgresListeners::look);
                      if (Instant.now().isAfter(remindAt)) {
                        certificates.forEach(PostgresListeners::remind);
                        remindAt = Instant.now().plus(Certificates.WARNING_INTERVAL);
                      }
                    }
                  } catch (InterruptedException _) {
                    Thread.currentThread().interrupt(); // closed
                  }
                });
  }

  private static void remind(Renewed each) {
    try {
      CertificateExpiryWarner.logWarnings(Revocations.load(each.files().crlFiles()), Instant.now());
    } catch (TlsException problem) {
      LOG.log(
          Level.WARNING,
          "a revocation list of api.pg cannot be read, what it said" + " before counts: {0}",
          problem.getMessage());
    }
  }

  private static void look(Renewed each) {
    if (!each.changes().pollForChange()) {
      return;
    }
    try {
      Credentials own = Credentials.load(each.files().own());
      each.tls().reload(own.key(), own.chain(), clients(each.files()));
      LOG.log(
          Level.INFO,
          "the certificates of api.pg have changed on disk, new connections" + " use them");
    } catch (TlsException | GeneralSecurityException problem) {
      LOG.log(
          Level.WARNING,
          "the certificates of api.pg have changed on disk and cannot be"
              + " used, the former stay in use: {0}",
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
