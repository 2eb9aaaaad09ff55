package dev.verdigris.http.statement;

import dev.verdigris.http.message.HttpStatusException;
import dev.verdigris.http.message.QueryString;
import dev.verdigris.http.message.RequestBody;
import dev.verdigris.http.message.RequestMemory;
import dev.verdigris.http.statement.SqlStatement.NamedValue;
import dev.verdigris.http.statement.SqlStatement.Parameters;
import dev.verdigris.json.JsonTrees;
import dev.verdigris.model.SqlValue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;

/// Parses the statements in a request body. A statement has one of these forms: `"sql"`, `["sql"]`,
/// `["sql", […]]`, `["sql", {…}]` or `{"query": "sql", "params": […], "named_params": {…}}`.
///
/// Input after the top-level value is ignored. Not thread-safe.
public final class StatementReader implements AutoCloseable {
  /// The maximum nesting depth, including parameters that are stored as JSON text.
  static final int NESTING_MAX = 128;

  /// The maximum length of a number.
  static final int NUMBER_CHARACTERS_MAX = 1_000;

  /// The memory per character of SQL until it is compiled. The text exists both as characters and
  /// as UTF-8.
  private static final int BYTES_PER_CHARACTER = 4;

  /// The memory that SQLite uses per list item when it compiles a statement. This is native memory,
  /// but it is charged because the host may have little memory beyond the heap.
  private static final long BYTES_PER_ITEM = 200;

  private static final String NO_VARIANT =
      "data did not match any variant of untagged enum Statement";

  private static final String STATEMENT_FORMS =
      "a statement is \"SQL\", [\"SQL\", [values]], [\"SQL\", {\":name\": value}] or"
          + " {\"query\": \"SQL\", \"params\": [values]}";

  private static final List<String> KEYS = List.of("query", "params", "named_params");

  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(NESTING_MAX)
                  .maxNumberLength(NUMBER_CHARACTERS_MAX)
                  .maxStringLength(Integer.MAX_VALUE) // RequestMemory limits the length.
                  .maxNameLength(Integer.MAX_VALUE)
                  .build())
          .build();

  /// Thrown when the JSON is well-formed but does not have the expected structure.
  private static final class InvalidStructureException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /// The message of a structured error, which need not match Corrosion's.
    final String explanation;

    InvalidStructureException(String message) {
      this(message, message);
    }

    InvalidStructureException(String message, String explanation) {
      super(message, null, false, false);
      this.explanation = explanation;
    }
  }

  private final JsonParser json;
  private final RequestMemory.Reservation memory;
  private final ParameterReader parameters;

  /// The previous SQL text. The statements of a request often have the same text, which is then
  /// stored and hashed only once.
  private String lastSql = "";

  private StatementReader(RequestBody body, RequestMemory.Reservation memory, boolean isLossless) {
    this.json = body.parser(FACTORY, memory);
    this.memory = memory;
    this.parameters = new ParameterReader(json, memory, isLossless);
  }

  /// Parses the body of `/v1/transactions`.
  ///
  /// @throws HttpStatusException with 400 if it is not JSON, or with 422 if it has the wrong
  ///     structure
  public static List<SqlStatement> readList(
      RequestBody body, RequestMemory.Reservation memory, boolean isLossless) {
    return read(body, memory, isLossless, StatementReader::list);
  }

  /// Parses the body of `/v1/queries` and `/v1/subscriptions`.
  ///
  /// @throws HttpStatusException see [#readList]
  public static SqlStatement readOne(
      RequestBody body, RequestMemory.Reservation memory, boolean isLossless) {
    return read(
        body,
        memory,
        isLossless,
        reader -> {
          reader.readFirstToken();
          return reader.statement();
        });
  }

  /// Parses the query string of `GET /v1/subscriptions`.
  ///
  /// @param params a JSON array or object
  /// @throws HttpStatusException see [#readList]
  public static SqlStatement readOne(
      String sql, String params, RequestMemory.Reservation memory, boolean isLossless) {
    var body = new RequestBody.Buffered(params.getBytes(StandardCharsets.UTF_8));
    return read(
        body,
        memory,
        isLossless,
        reader -> {
          JsonToken first = reader.json.nextToken();
          if (first != JsonToken.START_ARRAY && first != JsonToken.START_OBJECT) {
            throw QueryString.invalid("params: expected a JSON array or object");
          }
          return new SqlStatement(
              sql,
              first == JsonToken.START_ARRAY ? reader.positional() : reader.named(),
              reader.parameters.taggedBlobs());
        });
  }

  /// Parses the body of `/v1/table_stats`, such as `{"tables": ["a", "b"]}`.
  ///
  /// @throws HttpStatusException see [#readList]
  public static List<String> readTables(RequestBody body, RequestMemory.Reservation memory) {
    return read(body, memory, false, StatementReader::tables);
  }

  private static <T> T read(
      RequestBody body,
      RequestMemory.Reservation memory,
      boolean isLossless,
      Function<StatementReader, T> parse) {
    memory.admit();
    try (var reader = new StatementReader(body, memory, isLossless)) {
      T read = parse.apply(reader);
      memory.releaseParserMemory();
      return read;
    } catch (JacksonException malformed) {
      throw malformed(malformed);
    } catch (InvalidStructureException invalid) {
      throw HttpStatusException.malformed(
          422,
          "Failed to deserialize the JSON body into the target type: " + invalid.getMessage(),
          invalid.explanation);
    }
  }

  private static HttpStatusException malformed(JacksonException malformed) {
    var at = malformed.getLocation();
    String location =
        at == null ? "" : " at line " + at.getLineNr() + " column " + at.getColumnNr();
    String message = JsonTrees.reasonOf(malformed);
    return HttpStatusException.text(
        400, "Failed to parse the request body as JSON: " + message + location);
  }

  private void readFirstToken() {
    if (json.nextToken() == null) {
      throw HttpStatusException.text(
          400,
          "Failed to parse the request body as JSON: EOF while parsing a"
              + " value at line 1 column 0");
    }
  }

  private List<SqlStatement> list() {
    readFirstToken();
    if (json.currentToken() != JsonToken.START_ARRAY) {
      json.skipChildren();
      throw new InvalidStructureException(
          "invalid type: " + kind() + ", expected a sequence" + location(),
          "the body must be an array of statements, such as [\"SQL\"]");
    }
    var statements = new ArrayList<SqlStatement>();
    while (json.nextToken() != JsonToken.END_ARRAY) {
      try {
        statements.add(statement());
      } catch (InvalidStructureException invalid) {
        throw new InvalidStructureException(
            "[" + statements.size() + "]: " + invalid.getMessage() + location(),
            "the body must be an array of statements, but the element at index %d is not one: %s"
                .formatted(statements.size(), invalid.explanation));
      }
    }
    return statements;
  }

  private List<String> tables() {
    readFirstToken();
    List<String> tables = null;
    if (json.currentToken() == JsonToken.START_OBJECT) {
      while (json.nextToken() != JsonToken.END_OBJECT) {
        boolean isTablesField = json.currentName().equals("tables") && tables == null;
        if (json.nextToken() == JsonToken.START_ARRAY && isTablesField) {
          tables = names();
        } else {
          json.skipChildren();
        }
      }
    }
    if (tables == null) {
      throw new InvalidStructureException("missing field `tables`" + location());
    }
    return tables;
  }

  private List<String> names() {
    var names = new ArrayList<String>();
    while (json.nextToken() != JsonToken.END_ARRAY) {
      if (json.currentToken() != JsonToken.VALUE_STRING) {
        throw new InvalidStructureException("tables: expected a string" + location());
      }
      memory.chargeValue();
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

  private String location() {
    var at = json.currentLocation();
    return " at line " + at.getLineNr() + " column " + at.getColumnNr();
  }

  /// Reads the statement that starts at the current token. A value that is not a statement is still
  /// read to its end, so that a JSON syntax error in it is reported as such.
  private SqlStatement statement() {
    memory.chargeValue();
    return switch (json.currentToken()) {
      case VALUE_STRING -> new SqlStatement(sql(), SqlStatement.NO_PARAMETERS);
      case START_ARRAY -> fromArray();
      case START_OBJECT -> fromObject();
      default -> throw new InvalidStructureException(NO_VARIANT, STATEMENT_FORMS);
    };
  }

  private SqlStatement fromArray() {
    String sql = null;
    Parameters values = SqlStatement.NO_PARAMETERS;
    boolean isValid = true;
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
        isValid = false;
        json.skipChildren();
      }
    }
    if (sql == null || !isValid) {
      throw new InvalidStructureException(NO_VARIANT, STATEMENT_FORMS);
    }
    return new SqlStatement(sql, values, parameters.taggedBlobs());
  }

  private SqlStatement fromObject() {
    String sql = null;
    Parameters positional = null;
    Parameters named = null;
    boolean isValid = true;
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
        isValid &= !KEYS.contains(key) || isNull && !key.equals("query");
        json.skipChildren();
      }
    }
    if (sql == null || !isValid) {
      throw new InvalidStructureException(NO_VARIANT, STATEMENT_FORMS);
    }
    return new SqlStatement(sql, selectParameters(positional, named), parameters.taggedBlobs());
  }

  private String sql() {
    String sql = parameters.string();
    long listItems = sql.length() > RequestMemory.SMALL_BODY_BYTES_MAX ? countListItems(sql) : 0;
    memory.chargeRetained((long) sql.length() * BYTES_PER_CHARACTER + listItems * BYTES_PER_ITEM);
    if (!sql.equals(lastSql)) {
      lastSql = sql;
    }
    return lastSql;
  }

  /// Counts the commas outside string literals.
  private static long countListItems(String sql) {
    long listItems = 0;
    boolean inString = false;
    for (int i = 0; i < sql.length(); i++) {
      char c = sql.charAt(i);
      inString ^= c == '\'';
      listItems += !inString && c == ',' ? 1 : 0;
    }
    return listItems;
  }

  private static Parameters selectParameters(
      @Nullable Parameters positional, @Nullable Parameters named) {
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
