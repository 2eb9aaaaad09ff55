package dev.verdigris.cli.consul;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/// A server with fixed responses in the form of current releases of Consul, which CI cannot install.
final class CurrentConsul implements AutoCloseable {
  /// Bodies by path below `/v1/`, with single quotes for double ones. Any other path is an empty list.
  final Map<String, String> responses = new ConcurrentHashMap<>();

  /// The paths whose responses say that ACLs have hidden entries.
  final Set<String> filtered = ConcurrentHashMap.newKeySet();

  /// How many more lists of keys are complete. Later ones end in the middle.
  final AtomicInteger completeKeyLists = new AtomicInteger(Integer.MAX_VALUE);

  private final HttpServer server;

  CurrentConsul() throws IOException {
    responses.put(
        "agent/self",
        "{'Config':{'Datacenter':'dc1','NodeName':'a'},'DebugConfig':{'ACLsEnabled':true,'ACLResolverSettings':{'ACLDefaultPolicy':'deny'}}}");
    responses.put("acl/token/self", "{'Policies':[{'ID':'00000000-0000-0000-0000-000000000001'}]}");
    responses.put("catalog/service/consul", "[{'ID':'aaaa-1'}]");
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext("/v1/", this::respond);
    server.start();
  }

  String address() {
    return "127.0.0.1:" + server.getAddress().getPort();
  }

  private void respond(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath().substring("/v1/".length());
    byte[] body =
        responses.getOrDefault(path, "[]").replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    if (filtered.contains(path)) {
      exchange.getResponseHeaders().add("X-Consul-Results-Filtered-By-ACLs", "true");
    }
    int length =
        path.equals("kv/") && completeKeyLists.getAndDecrement() <= 0
            ? body.length - 1
            : body.length;
    exchange.sendResponseHeaders(200, length);
    exchange.getResponseBody().write(body, 0, length);
    exchange.close();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
