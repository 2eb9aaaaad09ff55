package dev.verdigris.discovery.consulapi;

import dev.verdigris.component.Component;
import dev.verdigris.component.Metric;
import dev.verdigris.discovery.consulapi.endpoints.Endpoints;
import dev.verdigris.discovery.consulapi.http.AccessPolicy;
import dev.verdigris.discovery.consulapi.http.Listener;
import dev.verdigris.discovery.consulapi.http.ListenerStats;
import dev.verdigris.discovery.consulapi.kv.KvStore;
import dev.verdigris.discovery.dns.DnsConfig;
import dev.verdigris.discovery.frontend.DiscoveryConfig;
import dev.verdigris.discovery.frontend.DiscoveryContext;
import dev.verdigris.listener.ListenerTls;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.lifecycle.ReloadFailedException;
import dev.verdigris.node.runtime.NodeContext;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Serves the Consul API.
final class ConsulApiComponent implements Component<ConsulApiConfig> {
  private static final System.Logger LOG = Component.logger(ConsulApiComponent.class);

  private record Running(KvStore kv, Listener listener) {}

  private final DiscoveryContext context;
  private final ConsulApiConfig config;
  private final ListenerStats stats = new ListenerStats();
  private final ListenerTls tls;
  private volatile @Nullable Running running;

  ConsulApiComponent(DiscoveryContext context, ConsulApiConfig config) {
    this.context = context;
    this.config = config;
    this.tls = new ListenerTls(context.server().node().scheduler(), ConsulApiSection.TLS);
  }

  @Override
  public void start() throws IOException, TlsException {
    var bindings = new ArrayList<Listener.Binding>();
    config.addresses().forEach(each -> bindings.add(new Listener.Binding(each, null)));
    DiscoveryConfig latest = context.server().latestConfig(DiscoveryConfig.class);
    ConsulApiConfig.Tls initial = config.tls();
    if (initial != null) {
      ConsulApiConfig.Tls current = latest.frontEnd(ConsulApiConfig.class).tls();
      tls.start(initial.files(), Objects.requireNonNullElse(current, initial).files());
      initial.addresses().forEach(each -> bindings.add(new Listener.Binding(each, tls)));
    }
    if (bindings.isEmpty()) {
      return;
    }
    NodeContext node = context.server().node();
    var access =
        new AccessPolicy(
            context.server().identities(),
            ConsulApiConfig.isLoopback(bindings.stream().map(Listener.Binding::address).toList()),
            config.anonymous());
    var agent = new LocalAgent(context, latest.frontEnd(DnsConfig.class));
    var kv = new KvStore(node.store(), node.liveQueries(), context.catalog()::nextIndex);
    try {
      var listener =
          new Listener(
              bindings,
              Endpoints.routes(context.catalog(), context.registry(), kv, context.queries(), agent),
              access,
              Listener.Limits.forWatchers(config.watchersMax()),
              stats);
      running = new Running(kv, listener);
      LOG.log(Level.INFO, "serving the Consul API addresses={0}", listener.addresses());
    } catch (IOException failure) {
      kv.close();
      throw failure;
    }
  }

  @Override
  public void reload(ConsulApiConfig next) throws ReloadFailedException {
    // Adding or removing the listener needs a restart.
    if (config.tls() != null && next.tls() != null) {
      tls.reconfigure(next.tls().files());
    }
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
