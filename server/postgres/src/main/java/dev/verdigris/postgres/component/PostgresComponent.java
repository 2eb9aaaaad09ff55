package dev.verdigris.postgres.component;

import dev.verdigris.component.Component;
import dev.verdigris.component.ComponentContext;
import dev.verdigris.config.PostgresConfig;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.lifecycle.ReloadFailedException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Serves the PostgreSQL protocol. Without a configured listener, none of its classes are loaded.
final class PostgresComponent implements Component<PostgresConfig> {
  private final ComponentContext context;
  private final PostgresConfig config;
  private volatile @Nullable PostgresListeners listeners;

  PostgresComponent(ComponentContext context, PostgresConfig config) {
    this.context = context;
    this.config = config;
  }

  @Override
  public StartPhase startPhase() {
    return StartPhase.SQL_LISTENERS;
  }

  /// Listens on the initial addresses with the latest rules, so that a restart as a new actor does
  /// not briefly accept clients that a reload has locked out.
  @Override
  public void start() throws IOException, TlsException {
    if (config.listeners().isEmpty()) {
      return;
    }
    PostgresConfig latest = withRulesOf(context.latestConfig(PostgresConfig.class));
    try {
      listeners = new PostgresListeners(latest, context);
    } catch (TlsException | IllegalArgumentException unusable) {
      if (latest.equals(config)) {
        throw unusable;
      }
      // Unusable certificates in a reloaded configuration must not stop the node. The reload that
      // follows every restart reports them.
      listeners = new PostgresListeners(withUsableCertificates(latest), context);
    }
  }

  /// Keeps the rules of `latest`, and replaces only what cannot be loaded. A listener with unusable
  /// files gets its initial key pair and accepts no client certificate. Without such a key pair it
  /// has no TLS, and rejects every client if its rules demand a certificate.
  private PostgresConfig withUsableCertificates(PostgresConfig latest) {
    var usable = new ArrayList<PostgresConfig.Listener>();
    for (int i = 0; i < latest.listeners().size(); i++) {
      PostgresConfig.Listener rules = latest.listeners().get(i);
      PostgresConfig.Tls wanted = rules.tls();
      if (wanted == null || PostgresListeners.isUsable(wanted)) {
        usable.add(rules);
        continue;
      }
      PostgresConfig.Tls initial = config.listeners().get(i).tls();
      PostgresConfig.Tls fallback =
          initial == null
              ? null
              : new PostgresConfig.Tls(initial.own(), null, List.of(), wanted.verifyClient());
      if (fallback != null && !PostgresListeners.isUsable(fallback)) {
        fallback = null;
      }
      usable.add(
          new PostgresConfig.Listener(
              rules.bindAddr(),
              rules.readonly(),
              rules.trust(),
              fallback == null && wanted.verifyClient() ? List.of() : rules.databases(),
              fallback,
              rules.connectionsMax(),
              rules.idleTransaction(),
              rules.messageMaxBytes(),
              rules.dialect()));
    }
    return new PostgresConfig(usable);
  }

  /// Returns the initial listeners, each replaced by the one in `latest` that has its address.
  private PostgresConfig withRulesOf(PostgresConfig latest) {
    if (latest.equals(config)) {
      return config; // several listeners can have the same address if its port is 0
    }
    return new PostgresConfig(
        config.listeners().stream()
            .map(initial ->
                latest.listeners().stream()
                    .filter(next -> next.bindAddr().equals(initial.bindAddr()))
                    .findFirst()
                    .orElse(initial))
            .toList());
  }

  /// Applies new rules to the existing listeners. Adding or removing a listener requires a restart.
  @Override
  public void reload(PostgresConfig next) throws ReloadFailedException {
    PostgresListeners started = listeners;
    if (started != null) {
      started.reconfigure(next);
    }
  }

  @Override
  public void stop() {
    PostgresListeners started = listeners;
    if (started != null) {
      started.close();
    }
  }

  @Override
  public List<InetSocketAddress> addresses() {
    PostgresListeners started = listeners;
    return started == null ? List.of() : started.addresses();
  }
}
