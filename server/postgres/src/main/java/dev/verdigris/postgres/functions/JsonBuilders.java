package dev.verdigris.postgres.functions;

import dev.verdigris.postgres.sql.typesystem.SqlType;
import dev.verdigris.postgres.sql.typesystem.SqlType.Kind;
import dev.verdigris.postgres.types.JsonValues;
import dev.verdigris.postgres.types.TextValues;
import java.time.ZoneId;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The functions and aggregates that build `json` and `jsonb` from SQL values. Each builds the text
/// that PostgreSQL returns for `json`, which `jsonb` then normalizes.
final class JsonBuilders {
  private static final String BOTH = "json jsonb";

  private JsonBuilders() {}

  static void addTo(FunctionTable table) {
    table.forTypes(BOTH, "to_T(any) T", a -> typed(a.result(), json(a, 0)));
    table.strict("array_to_json(element[]) json", a -> json(a, 0));
    table.nonStrict("$row(any...) json", a -> object(a, ":", ","));
    for (String type : BOTH.split(" ", -1)) {
      table.nonStrict(
          "T_build_object(any...) T".replace("T", type),
          a -> typed(a.result(), object(a, " : ", ", ")));
      table.nonStrict(
          "T_build_array(any...) T".replace("T", type),
          a ->
              typed(
                  a.result(),
                  IntStream.range(0, a.count())
                      .mapToObj(i -> json(a, i))
                      .collect(Collectors.joining(", ", "[", "]"))));
      table.aggregate(
          "T_agg(any) T".replace("T", type),
          false,
          () ->
              new Parts(
                  "[",
                  "]",
                  a -> a.type(0).is(Kind.ARRAY) && !a.hasNull() ? ", \n " : ", ",
                  a -> json(a, 0)));
      table.aggregate(
          "T_object_agg(any,any) T".replace("T", type),
          false,
          () -> new Parts("{ ", " }", _ -> ", ", a -> key(a, 0) + " : " + json(a, 1)));
    }
    table.aggregate(
        "$json_agg_rows(json) json",
        false,
        () -> new Parts("[", "]", a -> a.hasNull() ? ", " : ", \n ", a -> json(a, 0)));
  }

  private static Object typed(SqlType result, String json) {
    return result.is(Kind.JSONB) ? JsonValues.parse(json) : json;
  }

  private static String object(Operands a, String colon, String comma) {
    if (a.count() % 2 != 0) {
      throw TextValues.error("22023", "argument list must have even number of elements");
    }
    var members = new StringJoiner(comma, "{", "}");
    for (int i = 0; i < a.count(); i += 2) {
      members.add(key(a, i) + colon + json(a, i + 1));
    }
    return members.toString();
  }

  private static String key(Operands a, int index) {
    if (a.nullable(index) == null) {
      throw TextValues.error(
          a.result().is(Kind.JSONB) ? "22023" : "22004", "a JSON object key must not be null");
    }
    if (a.type(index).isJson() || a.type(index).is(Kind.ARRAY)) {
      throw TextValues.error("22023", "key value must be scalar, not array, composite, or json");
    }
    String json = json(a, index);
    return json.startsWith("\"") ? json : '"' + json + '"';
  }

  private static String json(Operands a, int index) {
    return json(a.nullable(index), a.type(index), a.zone());
  }

  private static String json(@Nullable Object value, SqlType declared, ZoneId zone) {
    if (value == null) {
      return "null";
    }
    SqlType type = TypedValues.actualType(value, declared);
    if (type.is(Kind.ARRAY)) {
      SqlType element = type.requireElement();
      return ((List<?>) value)
          .stream()
              .map(each ->
                  json(each, each instanceof List<?> && !element.isJson() ? type : element, zone))
              .collect(Collectors.joining(",", "[", "]"));
    }
    String text = TypedValues.output(value, type, zone);
    return switch (type.kind()) {
      case BOOL -> value.toString();
      case INT2, INT4, INT8, NUMERIC, JSON, JSONB -> text;
      case FLOAT4, FLOAT8 -> Double.isFinite((Double) value) ? text : JsonValues.quote(text);
      case TIMESTAMP, TIMESTAMPTZ ->
          JsonValues.quote(text.replace(' ', 'T').replaceFirst("[+-]\\d\\d$", "$0:00"));
      default -> JsonValues.quote(text);
    };
  }

  /// Joins one part per row.
  private static final class Parts implements FunctionTable.Accumulator {
    private final StringBuilder text;
    private final String close;
    private final Function<Operands, String> separator;
    private final Function<Operands, String> part;
    private @Nullable SqlType result;
    private long values;

    Parts(
        String open,
        String close,
        Function<Operands, String> separator,
        Function<Operands, String> part) {
      this.text = new StringBuilder(open);
      this.close = close;
      this.separator = separator;
      this.part = part;
    }

    @Override
    public void add(Operands row) {
      String next = part.apply(row);
      text.append(result == null ? "" : separator.apply(row)).append(next);
      if (row.result().is(Kind.JSONB)) { // The result is parsed into a tree.
        values += 1 + next.chars().filter(each -> each == ',' || each == ':').count();
      }
      Aggregates.requireSize(text.length(), row);
      result = row.result();
    }

    @Override
    public @Nullable Object value() {
      return result == null ? null : typed(result, text + close);
    }

    @Override
    public long retainedBytes() {
      return (long) Aggregates.BYTES_PER_CHAR * text.length()
          + FunctionMemory.OBJECT_BYTES * values;
    }
  }
}
