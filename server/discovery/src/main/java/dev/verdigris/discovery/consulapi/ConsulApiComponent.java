package dev.verdigris.discovery.consulapi;

import dev.verdigris.component.Component;
import dev.verdigris.component.Metric;
import dev.verdigris.component.sockets.AddressSet;
import dev.verdigris.discovery.consulapi.endpoints.Endpoints;
import dev.verdigris.discovery.consulapi.http.AccessPolicy;
import dev.verdigris.discovery.consulapi.http.Listener;
import dev.verdigris.discovery.consulapi.http.ListenerStats;
import dev.verdigris.discovery.consulapi.kv.KvStore;
import dev.verdigris.discovery.dns.DnsConfig;
import dev.verdigris.discovery.frontend.DiscoveryConfig;
import dev.verdigris.discovery.frontend.DiscoveryContext;
import dev.verdigris.discovery.frontend.StartupHold;
import dev.verdigris.listener.ListenerTls;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.lifecycle.ReloadFailedException;
import dev.verdigris.node.runtime.NodeContext;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Serves the Consul API.
final class ConsulApiComponent implements Component<ConsulApiConfig> {
  private static final System.Logger LOG = Component.logger(ConsulApiComponent.class);

  private record Running(
      KvStore kv, Listener listener, AccessPolicy access, AddressSet plain, AddressSet secure) {}

  private final DiscoveryContext context;
  private final ConsulApiConfig config;
  private final ListenerStats stats = new ListenerStats();
  private final ListenerTls tls;
  private volatile @Nullable Running running;
  private ConsulApiConfig applied; // guarded by this

  ConsulApiComponent(DiscoveryContext context, ConsulApiConfig config) {
    this.context = context;
    this.config = config;
    this.applied = config;
    NodeContext node = context.server().node();
    this.tls = new ListenerTls(node.scheduler(), node.certificateExpiry(), ConsulApiSection.TLS);
  }

  /// Uses the latest addresses and rules, so that a restart as a new actor does not briefly admit
  /// clients that a reload has locked out.
  @Override
  public synchronized void start() throws IOException, TlsException {
    ConsulApiConfig latest = context.latestConfig(ConsulApiConfig.class, config);
    try {
      apply(latest);
    } catch (IOException | TlsException failure) {
      if (latest.equals(config)) {
        throw failure;
      }
      // A reload that failed must not stop the node. The next one reports it.
      apply(Objects.equals(latest.clientCa(), config.clientCa()) ? config : config.withoutTls());
    }
  }

  @Override
  public synchronized void reload(ConsulApiConfig next) throws ReloadFailedException {
    try {
      apply(next);
    } catch (IOException | TlsException | IllegalArgumentException failure) {
      throw new ReloadFailedException(String.valueOf(failure.getMessage()), failure);
    }
  }

  private void apply(ConsulApiConfig next) throws IOException, TlsException {
    Running current = running;
    if (current == null) {
      loadCertificates(next);
      running = next.plainAddresses().isEmpty() && next.tls() == null ? null : open(next);
    } else {
      try {
        change(current, applied, next);
      } catch (IOException | TlsException | IllegalArgumentException failure) {
        change(current, next, applied);
        throw failure;
      }
    }
    applied = next;
  }

  /// Every address must be served under its own rules, so the old ones close before those change. Another
  /// CA for clients also ends the connections that the previous rule has admitted.
  private void change(Running current, ConsulApiConfig from, ConsulApiConfig to)
      throws IOException, TlsException {
    current.plain().update(common(from.plainAddresses(), to.plainAddresses()));
    current
        .secure()
        .update(
            Objects.equals(from.clientCa(), to.clientCa())
                ? common(from.tlsAddresses(), to.tlsAddresses())
                : List.of());
    current.access().reconfigure(isLoopback(to), to.anonymous(), to.defaultToken());
    current.access().reserveForAdmins(to.adminAddresses());
    current.plain().update(to.plainAddresses());
    if (!Objects.equals(from.tls(), to.tls())) {
      loadCertificates(to);
    }
    current.secure().update(to.tlsAddresses());
  }

  private static List<InetSocketAddress> common(
      List<InetSocketAddress> some, List<InetSocketAddress> others) {
    return some.stream().filter(others::contains).toList();
  }

  private void loadCertificates(ConsulApiConfig next) throws IOException, TlsException {
    ConsulApiConfig.Tls settings = next.tls();
    if (settings == null) {
      tls.use(ConsulApiSection.TLS, null, null);
    } else {
      tls.use(settings.section(), settings.files(), settings.clientCa());
    }
  }

  private Running open(ConsulApiConfig rules) throws IOException {
    NodeContext node = context.server().node();
    var access =
        new AccessPolicy(
            context.server().identities(),
            isLoopback(rules),
            rules.anonymous(),
            rules.defaultToken());
    access.reserveForAdmins(rules.adminAddresses());
    var agent =
        new LocalAgent(
            context,
            () -> context.server().latestConfig(DiscoveryConfig.class).frontEnd(DnsConfig.class));
    var kv = new KvStore(node.store(), node.liveQueries(), context.catalog()::nextIndex);
    // Scripts take a response of this API to mean that the node's other listeners are open too.
    var mayServe =
        CompletableFuture.allOf(
            StartupHold.extend(context.mayServe(), List.of(kv.firstLoad())),
            context.server().started());
    var listener =
        new Listener(
            Endpoints.routes(context.catalog(), context.registry(), kv, context.queries(), agent),
            access,
            Listener.Limits.forWatchers(config.watchersMax()),
            stats,
            context.server().sockets(),
            mayServe);
    try {
      AddressSet plain = listener.listen(rules.plainAddresses(), null);
      AddressSet secure = listener.listen(rules.tlsAddresses(), tls);
      LOG.log(Level.INFO, "serving the Consul API addresses={0}", listener.addresses());
      return new Running(kv, listener, access, plain, secure);
    } catch (IOException failure) {
      listener.close();
      kv.close();
      throw failure;
    }
  }

  private static boolean isLoopback(ConsulApiConfig rules) {
    return ConsulApiConfig.isLoopback(rules.addresses())
        && ConsulApiConfig.isLoopback(rules.tlsAddresses());
  }

  @Override
  public void close() {
    tls.close();
  }

  @Override
  public void stop() {
    Running current = running;
    if (current != null) {
      current.listener().close();
      current.kv().close();
    }
  }

  @Override
  public List<Metric> metrics() {
    return stats.metrics();
  }

  @Override
  public List<InetSocketAddress> addresses() {
    Running current = running;
    return current == null ? List.of() : current.listener().addresses();
  }

  @Override
  public void awaitResponsive() throws InterruptedException {
    Running current = running;
    if (current != null) {
      current.listener().awaitEventLoops();
    }
  }
}
