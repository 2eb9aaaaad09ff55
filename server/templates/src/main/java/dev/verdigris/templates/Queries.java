package dev.verdigris.templates;

import dev.verdigris.client.RowSink;
import dev.verdigris.client.Statement;
import dev.verdigris.script.Functions;
import dev.verdigris.script.Invocation;
import dev.verdigris.script.MemoryAccount;
import dev.verdigris.script.Value;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Provides the host functions `sql` and `hostname` for one rendering. A query that is repeated
/// within the rendering returns the same result.
final class Queries implements Functions {
  private static final int CELLS_MAX = 5_000_000;

  /// The heap memory of a row or a value, without its content.
  private static final int OBJECT_BYTES = 48;

  private final QuerySource node;
  private final MemoryAccount memory;
  private final String hostname;
  private final Consumer<Statement> beforeQuery;
  private final Set<Statement> executed = new LinkedHashSet<>();
  private final Map<Statement, Value> results = new HashMap<>();
  private int cells;

  /// @param beforeQuery called with each query before it is sent
  Queries(
      QuerySource node, MemoryAccount memory, String hostname, Consumer<Statement> beforeQuery) {
    this.memory = memory;
    this.node = node;
    this.hostname = hostname;
    this.beforeQuery = beforeQuery;
  }

  /// Returns the queries that were executed, in order.
  Set<Statement> executed() {
    return executed;
  }

  @Override
  public @Nullable Value call(Invocation call) {
    List<Value> arguments = call.arguments();
    return switch (call.name()) {
      case "hostname" -> arguments.isEmpty() ? new Value.Text(hostname) : null;
      case "socket_address" ->
          arguments.size() == 2 ? SocketAddresses.format(arguments.get(0), arguments.get(1)) : null;
      case "sql" ->
          switch (arguments.size()) {
            case 1 -> execute(call, Statement.of(call.text(0)));
            case 2 -> execute(call, statement(call.text(0), arguments.get(1)));
            default -> null;
          };
      default -> null;
    };
  }

  private static Statement statement(String sql, Value parameters) {
    return switch (parameters) {
      case Value.Array(var items) ->
          new Statement(sql, items.stream().map(Queries::parameter).toList());
      case Value.ObjectMap(var fields) -> {
        var values = new HashMap<String, @Nullable Object>();
        fields.forEach((name, value) -> values.put(name, parameter(value)));
        yield NamedParameters.bind(sql, values);
      }
      case Value single -> Statement.of(sql, parameter(single));
    };
  }

  private static @Nullable Object parameter(Value value) {
    return switch (value) {
      case Value.Unit _ -> null;
      case Value.Bool(boolean truth) -> truth;
      case Value.Int(long number) -> number;
      case Value.Real(double number, _) -> Double.isFinite(number) ? number : null;
      case Value.Blob(byte[] bytes) -> bytes;
      case Value.Cell(_, Value content) -> parameter(content);
      case Value other -> other.text();
    };
  }

  /// Runs a query. An invalid query is a script error, which the script can catch. An unavailable
  /// node is not catchable, because the script would then render output that does not reflect the
  /// data.
  private Value execute(Invocation call, Statement query) {
    Value cached = results.get(query);
    if (cached != null) {
      return cached;
    }
    executed.add(query);
    var rows = new Rows(call);
    beforeQuery.accept(query);
    try {
      node.query(query, rows);
    } catch (QueryException failure) {
      if (failure.isInvalidQuery()) {
        throw call.failure("sql: " + failure.getMessage());
      }
      throw failure;
    }
    var table = new Value.Table(rows.columns, rows.rows);
    results.put(query, table);
    return table;
  }

  private final class Rows implements RowSink {
    private final Invocation call;
    private final List<List<Value>> rows = new ArrayList<>();
    private List<String> columns = List.of();

    Rows(Invocation call) {
      this.call = call;
    }

    @Override
    public void columns(List<String> names) {
      columns = names;
    }

    @Override
    public void row(List<@Nullable Object> values) {
      cells += values.size();
      if (cells > CELLS_MAX) {
        throw call.limitExceeded("the queries returned more than " + CELLS_MAX + " values");
      }
      memory.addResults(OBJECT_BYTES + values.stream().mapToLong(Queries::bytes).sum(), call);
      rows.add(values.stream().map(Queries::value).toList());
    }
  }

  private static long bytes(@Nullable Object value) {
    return switch (value) {
      case byte[] bytes -> OBJECT_BYTES + bytes.length;
      // The JVM stores Latin-1 text with one byte per character.
      case String text ->
          OBJECT_BYTES + (text.chars().allMatch(c -> c <= 0xff) ? 1L : 2L) * text.length();
      case null, default -> OBJECT_BYTES / 2;
    };
  }

  private static Value value(@Nullable Object value) {
    return switch (value) {
      case null -> Value.Unit.UNIT;
      case Long number -> new Value.Int(number);
      case Double number -> new Value.Real(number, true);
      case byte[] bytes -> new Value.Blob(bytes);
      case Object text -> new Value.Text(text.toString());
    };
  }
}
