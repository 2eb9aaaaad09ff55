package dev.verdigris.http;

import dev.verdigris.http.SqlStatement.NamedValue;
import dev.verdigris.http.SqlStatement.Parameters;
import dev.verdigris.model.SqlValue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;

/// Reads the statements of a request: `"sql"`, `["sql"]`, `["sql", […]]`, `["sql", {…}]` or
/// `{"query": "sql", "params": […], "named_params": {…}}`.
///
/// What follows the value is not looked at. Not thread-safe.
final class StatementReader implements AutoCloseable {
  /// How deep values may be nested, a parameter that is stored as JSON text included.
  static final int NESTING_MAX = 128;

  /// Digits of one number.
  static final int NUMBER_CHARACTERS_MAX = 1_000;

  /// What SQL takes until it is compiled: it is there as characters and as UTF-8.
  private static final int BYTES_PER_CHARACTER = 4;

  /// What SQLite makes of an item of a list when it compiles the statement. That is not of the
  /// heap, but of a host that has no more memory than its heap is meant for.
  private static final long BYTES_PER_ITEM = 200;

  private static final String NO_VARIANT =
      "data did not match any variant of untagged enum Statement";

  private static final List<String> KEYS = List.of("query", "params", "named_params");

  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(NESTING_MAX)
                  .maxNumberLength(NUMBER_CHARACTERS_MAX)
                  .maxStringLength(Integer.MAX_VALUE) // RequestMemory bounds them
                  .maxNameLength(Integer.MAX_VALUE)
                  .build())
          .build();

  /// The JSON is well-formed but no statement.
  private static final class WrongShape extends RuntimeException {
    private static final long serialVersionUID = 1;

    WrongShape(String message) {
      super(message, null, false, false);
    }
  }

  private final JsonParser json;
  private final RequestMemory.Share memory;
  private final ParameterReader parameters;

  /// Statements of one request mostly have the same, which so is kept and hashed once.
  private String lastSql = "";

  private StatementReader(Body body, RequestMemory.Share memory) {
    this.json = body.parser(FACTORY, memory);
    this.memory = memory;
    this.parameters = new ParameterReader(json, memory);
  }

  /// Reads the body of `/v1/transactions`.
  ///
  /// @throws HttpStatusException with 400 if it is not JSON, 422 if it is something else
  static List<SqlStatement> readList(Body body, RequestMemory.Share memory) {
    return read(body, memory, StatementReader::list);
  }

  /// Reads the body of `/v1/queries` and `/v1/subscriptions`.
  ///
  /// @throws HttpStatusException as [#readList]
  static SqlStatement readOne(Body body, RequestMemory.Share memory) {
    return read(
        body,
        memory,
        reader -> {
          reader.first();
          return reader.statement();
        });
  }

  /// Reads the body of `/v1/table_stats`, `{"tables": ["a", "b"]}`.
  ///
  /// @throws HttpStatusException as [#readList]
  static List<String> readTables(Body body, RequestMemory.Share memory) {
    return read(body, memory, StatementReader::tables);
  }

  private static <T> T read(
      Body body, RequestMemory.Share memory, Function<StatementReader, T> what) {
    memory.admit();
    try (var reader = new StatementReader(body, memory)) {
      T read = what.apply(reader);
      memory.bodyIsRead();
      return read;
    } catch (JacksonException malformed) {
      throw malformed(malformed);
    } catch (WrongShape wrong) {
      throw HttpStatusException.text(
          422, "Failed to deserialize the JSON body into the target type: " + wrong.getMessage());
    }
  }

  private static HttpStatusException malformed(JacksonException malformed) {
    var at = malformed.getLocation();
    String place = at == null ? "" : " at line " + at.getLineNr() + " column " + at.getColumnNr();
    // The parser also names its own settings, which mean nothing to clients.
    String what =
        malformed
            .getOriginalMessage()
            .replaceFirst(" \\(start marker at .*|, from `StreamReadConstraints[^`]*`", "");
    return HttpStatusException.text(
        400, "Failed to parse the request body as JSON: " + what + place);
  }

  private void first() {
    if (json.nextToken() == null) {
      throw HttpStatusException.text(
          400,
          "Failed to parse the request body as JSON: EOF while parsing a"
              + " value at line 1 column 0");
    }
  }

  private List<SqlStatement> list() {
    first();
    if (json.currentToken() != JsonToken.START_ARRAY) {
      json.skipChildren();
      throw new WrongShape("invalid type: " + kind() + ", expected a sequence" + place());
    }
    var statements = new ArrayList<SqlStatement>();
    while (json.nextToken() != JsonToken.END_ARRAY) {
      try {
        statements.add(statement());
      } catch (WrongShape wrong) {
        throw new WrongShape("[" + statements.size() + "]: " + wrong.getMessage() + place());
      }
    }
    return statements;
  }

  private List<String> tables() {
    first();
    List<String> tables = null;
    if (json.currentToken() == JsonToken.START_OBJECT) {
      while (json.nextToken() != JsonToken.END_OBJECT) {
        boolean isThem = json.currentName().equals("tables") && tables == null;
        if (json.nextToken() == JsonToken.START_ARRAY && isThem) {
          tables = names();
        } else {
          json.skipChildren();
        }
      }
    }
    if (tables == null) {
      throw new WrongShape("missing field `tables`" + place());
    }
    return tables;
  }

  private List<String> names() {
    var names = new ArrayList<String>();
    while (json.nextToken() != JsonToken.END_ARRAY) {
      if (json.currentToken() != JsonToken.VALUE_STRING) {
        throw new WrongShape("tables: expected a string" + place());
      }
      memory.value();
      names.add(sql());
    }
    return names;
  }

  private String kind() {
    return switch (json.currentToken()) {
      case END_OBJECT -> "map";
      case VALUE_STRING -> "string";
      case VALUE_TRUE, VALUE_FALSE -> "boolean";
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> "number";
      default -> "null";
    };
  }

  private String place() {
    var at = json.currentLocation();
    return " at line " + at.getLineNr() + " column " + at.getColumnNr();
  }

  /// Reads the statement whose first token is current. If it is none, it is read to its end all
  /// the same, so that a mistake in its JSON is told as that.
  private SqlStatement statement() {
    memory.value();
    return switch (json.currentToken()) {
      case VALUE_STRING -> new SqlStatement(sql(), SqlStatement.NO_PARAMETERS);
      case START_ARRAY -> fromArray();
      case START_OBJECT -> fromObject();
      default -> throw new WrongShape(NO_VARIANT);
    };
  }

  private SqlStatement fromArray() {
    String sql = null;
    Parameters values = SqlStatement.NO_PARAMETERS;
    boolean fits = true;
    int elements = 0;
    for (; json.nextToken() != JsonToken.END_ARRAY; elements++) {
      JsonToken token = json.currentToken();
      if (elements == 0 && token == JsonToken.VALUE_STRING) {
        sql = sql();
      } else if (elements == 1 && token == JsonToken.START_ARRAY) {
        values = positional();
      } else if (elements == 1 && token == JsonToken.START_OBJECT) {
        values = named();
      } else {
        fits = false;
        json.skipChildren();
      }
    }
    if (sql == null || !fits) {
      throw new WrongShape(NO_VARIANT);
    }
    return new SqlStatement(sql, values);
  }

  private SqlStatement fromObject() {
    String sql = null;
    Parameters positional = null;
    Parameters named = null;
    boolean fits = true;
    while (json.nextToken() != JsonToken.END_OBJECT) {
      String key = json.currentName();
      JsonToken token = json.nextToken();
      boolean isNull = token == JsonToken.VALUE_NULL;
      if (key.equals("query") && token == JsonToken.VALUE_STRING && sql == null) {
        sql = sql();
      } else if (key.equals("params") && token == JsonToken.START_ARRAY && positional == null) {
        positional = positional();
      } else if (key.equals("named_params") && token == JsonToken.START_OBJECT && named == null) {
        named = named();
      } else {
        fits &= !KEYS.contains(key) || isNull && !key.equals("query");
        json.skipChildren();
      }
    }
    if (sql == null || !fits) {
      throw new WrongShape(NO_VARIANT);
    }
    return new SqlStatement(sql, chosen(positional, named));
  }

  private String sql() {
    String sql = parameters.string();
    long items = sql.length() > RequestMemory.SMALL_BODY_BYTES_MAX ? items(sql) : 0;
    memory.keep((long) sql.length() * BYTES_PER_CHARACTER + items * BYTES_PER_ITEM);
    if (!sql.equals(lastSql)) {
      lastSql = sql;
    }
    return lastSql;
  }

  /// How many commas there are outside of texts.
  private static long items(String sql) {
    long items = 0;
    boolean withinText = false;
    for (int i = 0; i < sql.length(); i++) {
      char c = sql.charAt(i);
      withinText ^= c == '\'';
      items += !withinText && c == ',' ? 1 : 0;
    }
    return items;
  }

  private static Parameters chosen(@Nullable Parameters positional, @Nullable Parameters named) {
    if (positional != null) {
      return positional;
    }
    return named != null ? named : SqlStatement.NO_PARAMETERS;
  }

  private Parameters positional() {
    var values = new ArrayList<SqlValue>();
    while (json.nextToken() != JsonToken.END_ARRAY) {
      values.add(parameters.value());
    }
    return new Parameters.Positional(values);
  }

  private Parameters named() {
    var values = new ArrayList<NamedValue>();
    while (json.nextToken() != JsonToken.END_OBJECT) {
      String name = json.currentName();
      json.nextToken();
      values.add(new NamedValue(name, parameters.value()));
    }
    return new Parameters.Named(values);
  }

  @Override
  public void close() {
    json.close();
  }
}
