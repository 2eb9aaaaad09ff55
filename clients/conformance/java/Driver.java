import dev.verdigris.client.ClientException;
import dev.verdigris.client.Commit;
import dev.verdigris.client.ErrorCode;
import dev.verdigris.client.LiveEvent;
import dev.verdigris.client.LiveRows;
import dev.verdigris.client.Returned;
import dev.verdigris.client.RowSink;
import dev.verdigris.client.Session;
import dev.verdigris.client.Statement;
import dev.verdigris.client.StreamOptions;
import dev.verdigris.client.Subscription;
import dev.verdigris.client.TransactionOptions;
import dev.verdigris.client.VerdigrisClient;
import dev.verdigris.jsontree.JsonTree;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.math.BigDecimal;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import tools.jackson.core.io.JsonStringEncoder;

/// The conformance driver for the Java client.
final class Driver {
  private final List<String> events = new ArrayList<>();
  private Session session;
  private Duration timeout;
  private Subscription subscription;
  private LiveRows live;

  public static void main(String[] args) throws IOException {
    var driver = new Driver();
    var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      Object reply;
      try {
        reply = driver.perform((Map<?, ?>) JsonTree.parse(line.getBytes(StandardCharsets.UTF_8)));
      } catch (ClientException error) {
        reply = describe(error);
      } catch (IllegalArgumentException error) {
        reply = Map.of("error", "invalid_argument", "message", error.getMessage());
      }
      System.out.write((json(reply) + "\n").getBytes(StandardCharsets.UTF_8));
      System.out.flush();
    }
  }

  private Object perform(Map<?, ?> command) {
    return switch ((String) command.get("op")) {
      case "connect" -> connect(command);
      case "transact" -> transact(command);
      case "burst" -> burst(command);
      case "query" -> query(command);
      case "live" -> subscribe(command);
      case "next" -> next();
      case "interrupt" -> interrupt();
      case "positions" -> positions(command);
      default -> throw new IllegalStateException("unknown command " + command);
    };
  }

  private Object connect(Map<?, ?> command) {
    if (subscription != null) {
      subscription.close();
    }
    List<URI> nodes =
        ((List<?>) command.get("nodes")).stream().map(node -> URI.create((String) node)).toList();
    var client = new VerdigrisClient(nodes, (String) command.get("token"));
    if (command.get("ca_file") instanceof String file) {
      client = client.trusting(Path.of(file));
    }
    session = client.newSession();
    timeout = Duration.ofSeconds((Long) command.get("timeout"));
    return Map.of();
  }

  private Map<?, ?> transact(Map<?, ?> command) {
    Object replicas = command.get("replicas");
    var options =
        TransactionOptions.DEFAULT
            .timeout(timeout)
            .replicas(
                "all".equals(replicas)
                    ? TransactionOptions.ALL_REPLICAS
                    : replicas instanceof Long count ? count.intValue() : 0)
            .idempotencyKey((String) command.get("key"))
            .node(command.get("node") instanceof String node ? URI.create(node) : null);
    List<?> statements = (List<?>) command.get("statements");
    var notices = new ArrayList<String>();
    Commit done =
        session.transact(
            statements.stream().map(Driver::statement).toList(), options, notices::add);
    Returned last = done.result().returned().get(statements.size() - 1);
    return Map.of(
        "rows_affected", done.result().rowsAffected(),
        "returned", encode(last.columns(), last.rows()),
        "generated", encode(last.lastInsertRowid()),
        "node", done.node(),
        "position", done.position() == null ? "" : done.position(),
        "replayed", done.replayed(),
        "notices", notices);
  }

  private Object burst(Map<?, ?> command) {
    var outcomes = new ArrayList<CompletableFuture<Object>>();
    for (int i = 0; i < (Long) command.get("count"); i++) {
      outcomes.add(
          CompletableFuture.<Object>supplyAsync(
                  () -> transact(command).get("node"), task -> new Thread(task).start())
              .exceptionally(error -> lowercase(((ClientException) error.getCause()).code())));
    }
    return Map.of("outcomes", outcomes.stream().map(CompletableFuture::join).toList());
  }

  private Object query(Map<?, ?> command) {
    var columns = new ArrayList<String>();
    var rows = new ArrayList<List<Object>>();
    var sink =
        new RowSink() {
          @Override
          public void columns(List<String> names) {
            columns.addAll(names);
          }

          @Override
          public void row(List<Object> values) {
            rows.add(values);
            if (command.get("limit") instanceof Long limit && rows.size() == limit) {
              throw new CancellationException();
            }
          }
        };
    try {
      session.query(statement(command), timeout, sink);
    } catch (CancellationException limitReached) {
      // The rows so far are the result.
    }
    return Map.of("rows", encode(columns, rows));
  }

  private Object subscribe(Map<?, ?> command) {
    var options =
        StreamOptions.DEFAULT
            .interruptions(reason -> events.add("disconnected"))
            .resumptions(() -> events.add("resumed"));
    subscription = session.subscribe(statement(command), options);
    live = new LiveRows();
    return Map.of();
  }

  private Object next() {
    events.clear();
    LiveEvent event;
    do {
      event = subscription.iterator().next();
      live.take(event);
    } while (!live.isComplete());
    events.add(event instanceof LiveEvent.Change change ? lowercase(change.kind()) : "reset");
    return Map.of(
        "events",
        events,
        "rows",
        encode(live.columns(), live.rows()),
        "node",
        subscription.position().node());
  }

  private Object interrupt() {
    CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS).execute(subscription::close);
    return Map.of("ended", !subscription.iterator().hasNext());
  }

  private Object positions(Map<?, ?> command) {
    if (command.get("add") instanceof String tokens) {
      session.positions().add(tokens);
    }
    if (command.containsKey("clear")) {
      session.positions().clear();
    }
    return Map.of("tokens", session.positions());
  }

  private static Object describe(ClientException error) {
    // The client reports an unusable CA file without a code or status.
    boolean isLocal = error.code() == ErrorCode.OTHER && error.status() == 0;
    var reply = new HashMap<String, Object>();
    reply.put("error", isLocal ? "invalid_argument" : lowercase(error.code()));
    reply.put("message", error.getMessage());
    reply.put("status", error.status());
    reply.put("statement", error.statement());
    reply.put("committed", error.isCommitted());
    reply.put("node", error.node());
    reply.put("key", error.idempotencyKey());
    return reply;
  }

  private static Statement statement(Object command) {
    var fields = (Map<?, ?>) command;
    List<Object> params = ((List<?>) fields.get("params")).stream().map(Driver::decode).toList();
    return new Statement((String) fields.get("sql"), params);
  }

  private static Object decode(Object value) {
    String[] parts = ((String) value).split(":", 2);
    return switch (parts[0]) {
      case "int" -> Long.valueOf(parts[1]);
      case "real" -> Double.valueOf(parts[1]);
      case "blob" -> HexFormat.of().parseHex(parts[1]);
      case "text" -> parts[1];
      case "instant" -> OffsetDateTime.parse(parts[1]);
      case "local" -> LocalDateTime.parse(parts[1]);
      case "date" -> LocalDate.parse(parts[1]);
      case "decimal" -> new BigDecimal(parts[1]);
      case "uuid" -> UUID.fromString(parts[1]);
      default -> null;
    };
  }

  private static String encode(Object value) {
    if (value instanceof byte[] blob) {
      return "blob:" + HexFormat.of().formatHex(blob);
    }
    var kinds = Map.of(Long.class, "int:", Double.class, "real:", String.class, "text:");
    return value == null ? "null:" : kinds.get(value.getClass()) + value;
  }

  private static Object encode(List<String> columns, Collection<List<Object>> rows) {
    var encoded = new ArrayList<Map<String, String>>();
    for (List<Object> row : rows) {
      var named = new HashMap<String, String>();
      for (int i = 0; i < columns.size(); i++) {
        named.put(columns.get(i), encode(row.get(i)));
      }
      encoded.add(named);
    }
    return encoded;
  }

  private static String lowercase(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  private static String json(Object value) {
    if (value instanceof Map<?, ?> map) {
      return map.entrySet().stream()
          .map(entry -> json(entry.getKey()) + ":" + json(entry.getValue()))
          .collect(Collectors.joining(",", "{", "}"));
    } else if (value instanceof List<?> list) {
      return list.stream().map(Driver::json).collect(Collectors.joining(",", "[", "]"));
    } else if (value == null || value instanceof Number || value instanceof Boolean) {
      return String.valueOf(value);
    }
    var quoted = new StringBuilder("\"");
    JsonStringEncoder.getInstance().quoteAsString(value.toString(), quoted);
    return quoted.append('"').toString();
  }
}
