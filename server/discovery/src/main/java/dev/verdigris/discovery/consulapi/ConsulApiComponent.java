package dev.verdigris.discovery.consulapi;

import dev.verdigris.component.Component;
import dev.verdigris.component.Metric;
import dev.verdigris.discovery.consulapi.endpoints.Endpoints;
import dev.verdigris.discovery.consulapi.http.AccessPolicy;
import dev.verdigris.discovery.consulapi.http.Listener;
import dev.verdigris.discovery.consulapi.http.ListenerStats;
import dev.verdigris.discovery.consulapi.kv.KvStore;
import dev.verdigris.discovery.frontend.DiscoveryContext;
import dev.verdigris.node.runtime.NodeContext;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Serves the Consul API.
final class ConsulApiComponent implements Component<ConsulApiConfig> {
  private static final System.Logger LOG = Component.logger(ConsulApiComponent.class);

  private record Running(KvStore kv, Listener listener) {}

  private final DiscoveryContext context;
  private final ConsulApiConfig config;
  private final ListenerStats stats = new ListenerStats();
  private volatile @Nullable Running running;

  ConsulApiComponent(DiscoveryContext context, ConsulApiConfig config) {
    this.context = context;
    this.config = config;
  }

  @Override
  public void start() throws IOException {
    List<InetSocketAddress> addresses = config.addresses();
    if (addresses.isEmpty()) {
      return;
    }
    NodeContext node = context.server().node();
    var access =
        new AccessPolicy(
            context.server().identities(),
            ConsulApiConfig.isLoopback(addresses),
            config.anonymous());
    var agent = new Endpoints.Agent(context.server().version(), node.gossipAddress().getPort());
    var kv = new KvStore(node.store(), node.liveQueries(), context.catalog()::nextIndex);
    try {
      var listener =
          new Listener(
              addresses,
              Endpoints.routes(context.catalog(), context.registry(), kv, agent),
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
  public void reload(ConsulApiConfig next) {
    // No key is reloadable.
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
