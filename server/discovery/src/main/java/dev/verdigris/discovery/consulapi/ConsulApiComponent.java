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

  /// @param plain the addresses without TLS, which a reload can change
  private record Running(KvStore kv, Listener listener, AccessPolicy access, AddressSet plain) {}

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
    this.tls = new ListenerTls(context.server().node().scheduler(), ConsulApiSection.TLS);
  }

  /// Uses the latest addresses and rules, so that a restart as a new actor does not briefly admit
  /// clients that a reload has locked out.
  @Override
  public synchronized void start() throws IOException, TlsException {
    ConsulApiConfig latest = context.latestConfig(ConsulApiConfig.class, config);
    ConsulApiConfig.Tls initial = config.tls();
    if (initial != null) {
      tls.start(initial.files(), Objects.requireNonNullElse(latest.tls(), initial).files());
    }
    try {
      apply(latest);
    } catch (IOException failure) {
      if (latest.equals(config)) {
        throw failure;
      }
      apply(config); // A reload that failed must not stop the node. The next one reports it.
    }
  }

  @Override
  public synchronized void reload(ConsulApiConfig next) throws ReloadFailedException {
    try {
      apply(next);
    } catch (IOException failure) {
      throw new ReloadFailedException(String.valueOf(failure.getMessage()), failure);
    }
    // Adding or removing the listener with TLS needs a restart.
    if (config.tls() != null && next.tls() != null) {
      tls.reconfigure(next.tls().files());
    }
  }

  private void apply(ConsulApiConfig next) throws IOException {
    Running current = running;
    if (current == null) {
      running = next.addresses().isEmpty() && config.tls() == null ? null : open(next);
      applied = next;
      return;
    }
    // Every address must be served under its own rules, so the old ones close before those change.
    AddressSet plain = current.plain();
    plain.update(applied.addresses().stream().filter(next.addresses()::contains).toList());
    current.access().reconfigure(isLoopback(next), next.anonymous(), next.defaultToken());
    try {
      plain.update(next.addresses());
      applied = next;
    } catch (IOException failure) {
      current
          .access()
          .reconfigure(isLoopback(applied), applied.anonymous(), applied.defaultToken());
      plain.update(applied.addresses());
      throw failure;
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
      AddressSet plain = listener.listen(rules.addresses(), null);
      if (config.tls() != null) {
        listener.listen(config.tls().addresses(), tls);
      }
      LOG.log(Level.INFO, "serving the Consul API addresses={0}", listener.addresses());
      return new Running(kv, listener, access, plain);
    } catch (IOException failure) {
      listener.close();
      kv.close();
      throw failure;
    }
  }

  private boolean isLoopback(ConsulApiConfig rules) {
    return ConsulApiConfig.isLoopback(rules.addresses())
        && (config.tls() == null || ConsulApiConfig.isLoopback(config.tls().addresses()));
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
