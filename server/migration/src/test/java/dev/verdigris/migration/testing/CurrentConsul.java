package dev.verdigris.migration.testing;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.verdigris.admin.JsonFields;
import dev.verdigris.json.JsonTrees;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/// A server with fixed responses in the form of Consul 1.22, which CI cannot install. It rejects the
/// writes and keys that this release does.
public final class CurrentConsul implements AutoCloseable {
  public static final String PORTS =
      "'Ports':[{'Name':'http','Port':80,'Default':true},{'Name':'admin','Port':81,'Default':false}]";

  /// The path and body of each accepted write.
  public final List<String> writes = new CopyOnWriteArrayList<>();

  /// Bodies by path below `/v1/`, which may include the query, with single quotes for double ones. Any other path is an empty list.
  public final Map<String, String> responses = new ConcurrentHashMap<>();

  /// The paths whose responses say that ACLs have hidden entries.
  public final Set<String> filtered = ConcurrentHashMap.newKeySet();

  /// How many more lists of keys are complete. Later ones end in the middle.
  public final AtomicInteger completeKeyLists = new AtomicInteger(Integer.MAX_VALUE);

  /// By path, the errors with which the next requests fail, each as a status, a space and a text.
  public final Map<String, Queue<String>> errors = new ConcurrentHashMap<>();

  /// By path, what happens once, after a response has been chosen and before it is sent.
  public final Map<String, Runnable> interleaved = new ConcurrentHashMap<>();

  public final AtomicInteger index = new AtomicInteger(1);

  private final HttpServer server;

  public CurrentConsul() throws IOException {
    responses.put(
        "agent/self",
        "{'Config':{'Datacenter':'dc1','NodeName':'a'},'DebugConfig':{'ACLsEnabled':true,'ACLResolverSettings':{'ACLDefaultPolicy':'deny'}}}");
    responses.put("acl/token/self", "{'Policies':[{'ID':'00000000-0000-0000-0000-000000000001'}]}");
    responses.put("agent/services", "{}");
    responses.put("agent/checks", "{}");
    responses.put("catalog/service/consul", "[{'ID':'aaaa-1'}]");
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext("/v1/", this::respond);
    server.setExecutor(Thread::startVirtualThread);
    server.start();
  }

  public String address() {
    return "127.0.0.1:" + server.getAddress().getPort();
  }

  private void respond(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath().substring("/v1/".length());
    String error = errors.getOrDefault(path, new ArrayDeque<>()).poll();
    if (error != null) {
      send(exchange, Integer.parseInt(error.substring(0, 3)), error.substring(4));
    } else if (path.startsWith("kv/") && path.endsWith(" ")) {
      send(exchange, 500, "invalid key name, leading/trailing spaces are not allowed");
    } else if (exchange.getRequestMethod().equals("PUT")) {
      write(exchange, path);
    } else {
      read(exchange, path);
    }
  }

  private void write(HttpExchange exchange, String path) throws IOException {
    byte[] body = exchange.getRequestBody().readAllBytes();
    if (path.endsWith("/register")) {
      Object json = JsonTrees.parseFirst(body);
      Object service = path.startsWith("catalog/") ? JsonFields.at(json, "Service") : json;
      if (JsonFields.number(service, "Port") != 0 && JsonFields.at(service, "Ports") != null) {
        send(exchange, 500, "Cannot set both Port and Ports");
        return;
      }
    }
    writes.add(path + " " + new String(body, StandardCharsets.UTF_8));
    send(exchange, 200, "true");
  }

  private static void send(HttpExchange exchange, int status, String text) throws IOException {
    byte[] body = text.getBytes(StandardCharsets.UTF_8);
    exchange.sendResponseHeaders(status, body.length);
    exchange.getResponseBody().write(body);
    exchange.close();
  }

  private void read(HttpExchange exchange, String path) throws IOException {
    String target = path + "?" + exchange.getRequestURI().getQuery();
    byte[] body =
        responses
            .getOrDefault(target, responses.getOrDefault(path, "[]"))
            .replace('\'', '"')
            .getBytes(StandardCharsets.UTF_8);
    exchange.getResponseHeaders().add("X-Consul-Index", index.toString());
    Optional.ofNullable(interleaved.remove(path)).ifPresent(Runnable::run);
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
