package dev.verdigris.discovery.consulapi.json;

import dev.verdigris.discovery.consulapi.json.Comparison.Contains;
import dev.verdigris.discovery.consulapi.json.Comparison.Equals;
import dev.verdigris.discovery.consulapi.json.Comparison.IsEmpty;
import dev.verdigris.discovery.consulapi.json.Comparison.Matches;
import dev.verdigris.json.JsonBytes;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/// The JSON form of values of type `T`: how to write them, and how a filter selects from them.
public abstract class JsonType<T> {
  public static final JsonType<String> STRING = new StringType();
  public static final JsonType<Long> INTEGER = new IntegerType();
  public static final JsonType<Boolean> BOOLEAN = new BooleanType();

  /// A string that already is valid JSON. Filters cannot select it.
  public static final JsonType<String> VERBATIM = new VerbatimType();

  JsonType() {}

  public static <E> JsonType<List<E>> listOf(JsonType<E> element) {
    return new ListType<>(element);
  }

  public static <V> JsonType<Map<String, V>> mapOf(JsonType<V> value) {
    return new MapType<>(value);
  }

  public abstract void write(JsonBytes out, T value);

  /// Returns this type with a faster way to write the same bytes.
  public final JsonType<T> writtenBy(BiConsumer<JsonBytes, T> writer) {
    return new JsonType<>() {
      @Override
      public void write(JsonBytes out, T value) {
        writer.accept(out, value);
      }

      @Override
      Predicate<T> compile(Comparison comparison, int depth) throws FilterException {
        return JsonType.this.compile(comparison, depth);
      }
    };
  }

  /// Compiles a comparison whose first `depth` selector segments lead to a value of this type.
  abstract Predicate<T> compile(Comparison comparison, int depth) throws FilterException;

  private static final class StringType extends JsonType<String> {
    private static final JsonFactory FACTORY = new JsonFactory();

    @Override
    public void write(JsonBytes out, String value) {
      if (!out.tryPlainString(value)) {
        var escaped = new ByteArrayOutputStream();
        try (JsonGenerator generator =
            FACTORY.createGenerator(ObjectWriteContext.empty(), escaped)) {
          generator.writeString(value);
        }
        out.raw(escaped.toByteArray());
      }
    }

    @Override
    Predicate<String> compile(Comparison comparison, int depth) throws FilterException {
      comparison.requireEndsAt(depth);
      Predicate<String> positive =
          switch (comparison.test()) {
            case Equals(String wanted) -> wanted::equals;
            case Contains(String part) -> value -> value.contains(part);
            case Matches(var pattern) -> value -> pattern.matcher(value).find();
            case IsEmpty _ -> String::isEmpty;
          };
      return comparison.signed(positive);
    }
  }

  private static final class VerbatimType extends JsonType<String> {
    @Override
    public void write(JsonBytes out, String value) {
      out.raw(value.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    Predicate<String> compile(Comparison comparison, int depth) throws FilterException {
      throw comparison.error("cannot be used in a filter");
    }
  }

  private static final class IntegerType extends JsonType<Long> {
    @Override
    public void write(JsonBytes out, Long value) {
      out.number(value.longValue());
    }

    @Override
    Predicate<Long> compile(Comparison comparison, int depth) throws FilterException {
      comparison.requireEndsAt(depth);
      if (!(comparison.test() instanceof Equals(String text))) {
        throw comparison.error("is an integer, which supports only == and !=");
      }
      try {
        long wanted = Long.parseLong(text);
        return comparison.signed(value -> value == wanted);
      } catch (NumberFormatException _) {
        throw comparison.error("is an integer, and cannot be compared with \"" + text + "\"");
      }
    }
  }

  private static final class BooleanType extends JsonType<Boolean> {
    @Override
    public void write(JsonBytes out, Boolean value) {
      out.raw(value.toString());
    }

    @Override
    Predicate<Boolean> compile(Comparison comparison, int depth) throws FilterException {
      comparison.requireEndsAt(depth);
      if (!(comparison.test() instanceof Equals(String text))
          || !(text.equals("true") || text.equals("false"))) {
        throw comparison.error("is a boolean, which supports only == and != with true or false");
      }
      boolean wanted = text.equals("true");
      return comparison.signed(value -> value == wanted);
    }
  }

  private static final class ListType<E> extends JsonType<List<E>> {
    private final JsonType<E> element;

    ListType(JsonType<E> element) {
      this.element = element;
    }

    @Override
    public void write(JsonBytes out, List<E> value) {
      char separator = '[';
      for (E each : value) {
        element.write(out.raw(separator), each);
        separator = ',';
      }
      (separator == ',' ? out : out.raw(separator)).raw(']');
    }

    @Override
    Predicate<List<E>> compile(Comparison comparison, int depth) throws FilterException {
      if (depth < comparison.selector().size()) {
        return any(element.compile(comparison, depth));
      }
      return switch (comparison.test()) {
        case IsEmpty _ -> comparison.signed(List::isEmpty);
        case Contains(String wanted) -> {
          var equality = new Comparison(comparison.selector(), new Equals(wanted), false);
          yield comparison.signed(any(element.compile(equality, depth)));
        }
        case Equals _, Matches _ ->
            throw comparison.error("is a list, which supports only in, contains and is empty");
      };
    }

    private Predicate<List<E>> any(Predicate<E> test) {
      return list -> list.stream().anyMatch(test);
    }
  }

  private static final class MapType<V> extends JsonType<Map<String, V>> {
    private final JsonType<V> valueType;

    MapType(JsonType<V> valueType) {
      this.valueType = valueType;
    }

    @Override
    public void write(JsonBytes out, Map<String, V> map) {
      char separator = '{';
      for (Map.Entry<String, V> each : map.entrySet()) {
        STRING.write(out.raw(separator), each.getKey());
        valueType.write(out.raw(':'), each.getValue());
        separator = ',';
      }
      (separator == ',' ? out : out.raw(separator)).raw('}');
    }

    @Override
    Predicate<Map<String, V>> compile(Comparison comparison, int depth) throws FilterException {
      if (depth < comparison.selector().size()) {
        String key = comparison.selector().get(depth);
        Predicate<V> test = valueType.compile(comparison, depth + 1);
        return map -> {
          V value = map.get(key);
          return value == null ? comparison.resultForMissingKey() : test.test(value);
        };
      }
      return switch (comparison.test()) {
        case IsEmpty _ -> comparison.signed(Map::isEmpty);
        case Contains(String key) -> comparison.signed(map -> map.containsKey(key));
        case Equals _, Matches _ ->
            throw comparison.error("is a map, which supports only in, contains and is empty");
      };
    }
  }
}
