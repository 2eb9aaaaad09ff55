package calls;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.kiwiproject.consul.AgentClient;
import org.kiwiproject.consul.Consul;
import org.kiwiproject.consul.cache.ServiceHealthCache;
import org.kiwiproject.consul.model.State;

/// Calls the API with the kiwiproject client, whose types reject a response that lacks a field.
public final class Calls {
  public static void main(String[] arguments) throws Exception {
    Consul consul =
        Consul.builder().withUrl("http://" + arguments[0]).withReadTimeoutMillis(60_000).build();
    try {
      AgentClient agent = consul.agentClient();
      System.out.println("node=" + agent.getAgent().getConfig().getNodeName());
      System.out.println("members=" + agent.getMembers().size());

      var passing = new CountDownLatch(1);
      try (var cache = ServiceHealthCache.newCache(consul.healthClient(), "web")) {
        cache.addListener(instances -> instances.forEach((_, _) -> passing.countDown()));
        cache.start();
        agent.register(80, 600, "web", "web-1", List.of("v1"), Map.of("a", "b"));
        agent.pass("web-1");
        passing.await();
      }
      System.out.println("port=" + agent.getServices().get("web-1").getPort());
      System.out.println("status=" + agent.getChecks().get("service:web-1").getStatus());
      System.out.println(
          "checks=" + consul.healthClient().getChecksByState(State.PASS).getResponse().size());
      System.out.println(
          "tags="
              + consul.catalogClient().getService("web").getResponse().getFirst().getServiceTags());
      System.out.println("nodes=" + consul.catalogClient().getNodes().getResponse().size());
      consul.keyValueClient().putValue("kiwi", "hello");
      System.out.println("value=" + consul.keyValueClient().getValueAsString("kiwi").orElseThrow());
      agent.deregister("web-1");
    } finally {
      consul.destroy();
    }
  }

  private Calls() {}
}
