package dev.verdigris.discovery.consulapi;

import dev.verdigris.discovery.consulapi.endpoints.Endpoints;
import dev.verdigris.discovery.consulapi.http.ApiException;
import dev.verdigris.discovery.dns.DnsConfig;
import dev.verdigris.discovery.frontend.DiscoveryContext;
import dev.verdigris.model.ActorId;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Connects the endpoints to the node and the server.
record LocalAgent(DiscoveryContext context, Supplier<DnsConfig> dns) implements Endpoints.Agent {
  private static final Duration SYNC_TIMEOUT = Duration.ofMillis(500);

  @Override
  public String version() {
    return context.server().version();
  }

  @Override
  public int gossipPort() {
    return context.server().node().gossipAddress().getPort();
  }

  @Override
  public List<InetSocketAddress> dnsAddresses() {
    return dns.get().addresses();
  }

  @Override
  public @Nullable String latestOutput(String checkId) {
    return context.registry().latestOutput(checkId);
  }

  @Override
  public boolean isRegistered(String instanceId) {
    return context.registry().serviceOfInstance(instanceId) != null;
  }

  @Override
  public Set<String> leftNodes() {
    return context.registry().leftNodes();
  }

  @Override
  public void sync() {
    context.registry().catchUp(SYNC_TIMEOUT);
  }

  @Override
  public List<String> reload() {
    var errors = new ArrayList<>(context.server().reloadConfig());
    errors.addAll(context.files().reload());
    return errors;
  }

  @Override
  public void removeMember(String node) {
    try {
      for (Map.Entry<ActorId, String> each : context.server().nodeNames().entrySet()) {
        if (each.getValue().equals(node)) {
          context.server().node().removeMember(each.getKey());
        }
      }
    } catch (IllegalArgumentException objection) {
      throw ApiException.badRequest("cannot remove " + node + ": " + objection.getMessage());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new ApiException(503, "this node is stopping");
    }
  }
}
