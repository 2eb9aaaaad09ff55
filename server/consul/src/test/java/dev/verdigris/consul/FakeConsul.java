package dev.verdigris.consul;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.verdigris.io.ReservedPort;
import dev.verdigris.json.JsonTrees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// A fake Consul agent that is also its own server. It imitates Consul's responses, blocking
/// queries and failures. `server/consul/src/test/go` compares it with a real agent, using Consul's
/// Go client.
///
/// Checks are never executed and keep the status that was last set.
final class FakeConsul implements AutoCloseable {
  static final String NODE = "host1";
  private static final long WAIT_SECONDS_MAX = 600;
  private static final Pattern TERM = Pattern.compile("(\\w+) (==|!=) `([^`]*)`");

  private record Reply(int status, long index, String body) {}

  private final Map<String, Map<String, Object>> services = new TreeMap<>();
  private final Map<String, Map<String, Object>> checks = new TreeMap<>();
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private final @Nullable SSLContext tls;
  private final int port;
  private HttpServer server;
  private ExecutorService threads;
  private long servicesIndex = 5;
  private long checksIndex = 5;
  private @Nullable Reply rejection;
  private String rejectedPrefix = "";
  private boolean isStalled;

  /// @param port the port to bind; 0 for any free port
  FakeConsul(int port, @Nullable SSLContext tls) {
    this.tls = tls;
    server = listen(port);
    threads = serve(server);
    this.port = server.getAddress().getPort();
  }

  FakeConsul() {
    this(ReservedPort.reserve().number(), null);
  }

  /// Runs the fake agent for other programs until the process is terminated.
  static void main(String[] args) {
    System.out.println("listening at " + new FakeConsul(Integer.parseInt(args[0]), null).address());
  }

  private HttpServer listen(int at) {
    var address = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), at);
    try {
      if (tls == null) {
        return HttpServer.create(address, 0);
      }
      HttpsServer secure = HttpsServer.create(address, 0);
      secure.setHttpsConfigurator(new HttpsConfigurator(tls));
      return secure;
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private ExecutorService serve(HttpServer started) {
    ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
    started.setExecutor(executor);
    started.createContext("/", this::handle);
    started.start();
    return executor;
  }

  String address() {
    return "127.0.0.1:" + port;
  }

  /// Returns the received requests: the path and query, followed by the token if one was sent.
  List<String> requests() {
    return requests;
  }

  /// Returns the given response to requests that start with `path`, until [#recover] is called.
  synchronized void reject(String path, int status, String body) {
    rejectedPrefix = path;
    rejection = new Reply(status, 0, body);
    notifyAll();
  }

  /// Stops responding until [#recover] is called.
  synchronized void stall() {
    isStalled = true;
  }

  synchronized void recover() {
    rejection = null;
    isStalled = false;
    notifyAll();
  }

  void stop() {
    server.stop(0);
    threads.shutdownNow();
  }

  /// Restarts the agent with its registrations intact and its indexes reset.
  synchronized void start() {
    servicesIndex = 2;
    checksIndex = 2;
    server = listen(port);
    threads = serve(server);
  }

  synchronized void service(String id, String name, int port, String... tags) {
    put(
        id,
        new TreeMap<>(
            Map.of(
                "ID",
                id,
                "Service",
                name,
                "Tags",
                List.of(tags),
                "Meta",
                Map.of(),
                "Port",
                port,
                "Address",
                "",
                "Weights",
                Map.of("Passing", 1, "Warning", 1),
                "EnableTagOverride",
                false)));
  }

  private synchronized void put(String id, Map<String, Object> service) {
    services.put(id, service);
    servicesIndex = nextIndex();
    notifyAll();
  }

  synchronized void check(String id, String service, String status, String output) {
    check(id, service, status, output, "");
  }

  synchronized void check(String id, String service, String status, String output, String notes) {
    String name =
        service.isEmpty()
            ? ""
            : String.valueOf(services.getOrDefault(service, Map.of()).get("Service"));
    checks.put(
        id,
        new TreeMap<>(
            Map.of(
                "Node",
                NODE,
                "CheckID",
                id,
                "Name",
                "check " + id,
                "Status",
                status,
                "Notes",
                notes,
                "Output",
                output,
                "ServiceID",
                service,
                "ServiceName",
                name,
                "ServiceTags",
                List.of(),
                "Type",
                "ttl")));
    checksIndex = nextIndex();
    notifyAll();
  }

  /// Sets one field of a check to an arbitrary, possibly invalid value.
  synchronized void setCheckField(String check, String field, Object value) {
    Objects.requireNonNull(checks.get(check)).put(field, value);
  }

  synchronized void remove(String service) {
    services.remove(service);
    servicesIndex = nextIndex();
    if (checks.values().removeIf(check -> service.equals(check.get("ServiceID")))) {
      checksIndex = servicesIndex;
    }
    notifyAll();
  }

  private long nextIndex() {
    return Math.max(servicesIndex, checksIndex) + 1;
  }

  private void handle(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    String token = exchange.getRequestHeaders().getFirst("X-Consul-Token");
    requests.add(exchange.getRequestURI() + (token == null ? "" : " " + token));
    Object body = bodyOf(exchange);
    Reply reply;
    try {
      reply = rejection(path);
      if (reply == null) {
        reply = respond(path, parameters(exchange), body);
      }
    } catch (InterruptedException _) {
      exchange.close(); // the server is stopping
      return;
    }
    if (reply.index() > 0) {
      exchange.getResponseHeaders().set("X-Consul-Index", Long.toString(reply.index()));
      exchange.getResponseHeaders().set("X-Consul-Knownleader", "true");
      exchange.getResponseHeaders().set("X-Consul-Lastcontact", "0");
    }
    byte[] bytes = reply.body().getBytes(StandardCharsets.UTF_8);
    exchange.sendResponseHeaders(reply.status(), bytes.length == 0 ? -1 : bytes.length);
    try (var out = exchange.getResponseBody()) {
      out.write(bytes);
    }
  }

  private static @Nullable Object bodyOf(HttpExchange exchange) throws IOException {
    byte[] bytes = exchange.getRequestBody().readAllBytes();
    return bytes.length == 0 ? null : Json.parse(bytes);
  }

  private static Map<String, String> parameters(HttpExchange exchange) {
    var parameters = new LinkedHashMap<String, String>();
    String query = exchange.getRequestURI().getRawQuery();
    for (String each : query == null ? new String[0] : query.split("&")) {
      int equals = each.indexOf('=');
      parameters.put(
          equals < 0 ? each : each.substring(0, equals),
          equals < 0 ? "" : URLDecoder.decode(each.substring(equals + 1), StandardCharsets.UTF_8));
    }
    return parameters;
  }

  private synchronized @Nullable Reply rejection(String path) throws InterruptedException {
    while (isStalled) {
      wait();
    }
    return path.startsWith(rejectedPrefix) ? rejection : null;
  }

  private Reply respond(String path, Map<String, String> parameters, @Nullable Object body)
      throws InterruptedException {
    int last = path.lastIndexOf('/') + 1;
    return switch (path.substring(0, last) + (endsWithId(path) ? "*" : path.substring(last))) {
      case "/v1/agent/services" -> listReply(services);
      case "/v1/agent/checks" -> listReply(filtered(checks, parameters.get("filter")));
      case "/v1/catalog/node/*" -> catalog(parameters);
      case "/v1/health/node/*" -> health(parameters);
      case "/v1/agent/service/register" -> register(object(body));
      case "/v1/agent/service/deregister/*" -> {
        remove(path.substring(last));
        yield new Reply(200, 0, "");
      }
      case "/v1/agent/check/update/*" -> update(path.substring(last), object(body));
      default -> new Reply(404, 0, "");
    };
  }

  private static Map<?, ?> object(@Nullable Object body) {
    return body instanceof Map<?, ?> map ? map : Map.of();
  }

  private static boolean endsWithId(String path) {
    return path.contains("/node/") || path.contains("/update/") || path.contains("/deregister/");
  }

  private synchronized Reply listReply(Map<String, Map<String, Object>> all) {
    return new Reply(200, 0, toJson(all));
  }

  /// Applies a Consul filter. Supports only comparisons of fields with strings, joined by `or`.
  private synchronized Map<String, Map<String, Object>> filtered(
      Map<String, Map<String, Object>> all, @Nullable String filter) {
    var matching = new TreeMap<>(all);
    if (filter != null) {
      List<MatchResult> terms = TERM.matcher(filter).results().toList();
      matching
          .values()
          .removeIf(entry ->
              terms.stream()
                  .noneMatch(term ->
                      term.group(2).equals("==")
                          == term.group(3).equals(entry.get(term.group(1)))));
    }
    return matching;
  }

  private synchronized Reply catalog(Map<String, String> parameters) throws InterruptedException {
    awaitChange(parameters, () -> servicesIndex);
    return new Reply(
        200,
        servicesIndex,
        toJson(
            Map.of(
                "Node",
                Map.of("Node", NODE, "Address", "127.0.0.1", "Datacenter", "dc1"),
                "Services",
                services)));
  }

  private synchronized Reply health(Map<String, String> parameters) throws InterruptedException {
    awaitChange(parameters, () -> checksIndex);
    return new Reply(200, checksIndex, toJson(List.copyOf(checks.values())));
  }

  private interface Index {
    long now();
  }

  /// Implements a blocking query. An index above the current one predates a server reset, and also
  /// blocks.
  private void awaitChange(Map<String, String> parameters, Index index)
      throws InterruptedException {
    long known = Long.parseLong(parameters.getOrDefault("index", "0"));
    String wait = parameters.getOrDefault("wait", "300s");
    long seconds =
        Math.min(
            WAIT_SECONDS_MAX,
            wait.endsWith("ms") ? 1 : Long.parseLong(wait.substring(0, wait.length() - 1)));
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    while (known > 0 && index.now() <= known && rejection == null && end > System.nanoTime()) {
      TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
    }
  }

  private synchronized Reply register(Map<?, ?> json) {
    var body = new AgentEntry(json);
    String name = body.text("Name");
    String id = body.text("ID").isEmpty() ? name : body.text("ID");
    Object port = body.get("Port");
    put(
        id,
        new TreeMap<>(
            Map.of(
                "ID",
                id,
                "Service",
                name,
                "Tags",
                body.texts("Tags"),
                "Meta",
                body.textsByKey("Meta"),
                "Port",
                port == null ? 0 : port,
                "Address",
                body.text("Address"),
                "Weights",
                Map.of("Passing", 1, "Warning", 1),
                "EnableTagOverride",
                false)));
    var check = new AgentEntry(object(body.get("Check")));
    if (!check.fields().isEmpty()) {
      String status = check.text("Status");
      check("service:" + id, id, status.isEmpty() ? "critical" : status, "", check.text("Notes"));
      setCheckField("service:" + id, "Name", "Service '" + name + "' check");
      setCheckField("service:" + id, "ServiceTags", body.texts("Tags"));
    }
    return new Reply(200, 0, "");
  }

  private synchronized Reply update(String id, Map<?, ?> json) {
    var body = new AgentEntry(json);
    Map<String, Object> check = checks.get(id);
    if (check == null) {
      return new Reply(500, 0, "CheckID \"" + id + "\" does not have associated TTL");
    }
    check.put("Status", body.text("Status"));
    check.put("Output", body.text("Output"));
    checksIndex = nextIndex();
    notifyAll();
    return new Reply(200, 0, "");
  }

  private static String toJson(@Nullable Object json) {
    return switch (json) {
      case Map<?, ?> map ->
          map.entrySet().stream()
              .map(each -> toJson(each.getKey()) + ":" + toJson(each.getValue()))
              .collect(Collectors.joining(",", "{", "}"));
      case List<?> list ->
          list.stream().map(FakeConsul::toJson).collect(Collectors.joining(",", "[", "]"));
      case String one -> {
        String list = JsonTrees.toText(new ArrayList<>(List.of(one)));
        yield list.substring(1, list.length() - 1);
      }
      case null -> "null";
      default -> json.toString();
    };
  }

  @Override
  public void close() {
    stop();
  }
}
