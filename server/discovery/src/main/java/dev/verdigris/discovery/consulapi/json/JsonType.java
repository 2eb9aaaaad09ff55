package dev.verdigris.discovery.consulapi.json;

import dev.verdigris.discovery.consulapi.json.Comparison.Contains;
import dev.verdigris.discovery.consulapi.json.Comparison.Equals;
import dev.verdigris.discovery.consulapi.json.Comparison.IsEmpty;
import dev.verdigris.discovery.consulapi.json.Comparison.Matches;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import tools.jackson.core.JsonGenerator;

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

  public abstract void write(JsonGenerator out, T value);

  /// Compiles a comparison whose first `depth` selector segments lead to a value of this type.
  abstract Predicate<T> compile(Comparison comparison, int depth) throws FilterException;

  private static final class StringType extends JsonType<String> {
    @Override
    public void write(JsonGenerator out, String value) {
      out.writeString(value);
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
    public void write(JsonGenerator out, String value) {
      out.writeRawValue(value);
    }

    @Override
    Predicate<String> compile(Comparison comparison, int depth) throws FilterException {
      throw comparison.error("cannot be used in a filter");
    }
  }

  private static final class IntegerType extends JsonType<Long> {
    @Override
    public void write(JsonGenerator out, Long value) {
      out.writeNumber(value);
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
    public void write(JsonGenerator out, Boolean value) {
      out.writeBoolean(value);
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
    public void write(JsonGenerator out, List<E> value) {
      out.writeStartArray();
      for (E each : value) {
        element.write(out, each);
      }
      out.writeEndArray();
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
    public void write(JsonGenerator out, Map<String, V> map) {
      out.writeStartObject();
      map.forEach(
          (key, value) -> {
            out.writeName(key);
            valueType.write(out, value);
          });
      out.writeEndObject();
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
