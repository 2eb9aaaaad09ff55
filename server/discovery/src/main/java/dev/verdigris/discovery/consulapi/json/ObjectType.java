package dev.verdigris.discovery.consulapi.json;

import dev.verdigris.json.JsonBytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A JSON object with fixed fields. The methods that add a field return a new type.
public final class ObjectType<T> extends JsonType<T> {
  private final List<Field<T, ?>> fields;

  /// Creates the type of an object without fields.
  public ObjectType() {
    this(List.of());
  }

  private ObjectType(List<Field<T, ?>> fields) {
    this.fields = fields;
  }

  public <F> ObjectType<T> field(String name, JsonType<F> type, Function<T, F> getter) {
    return optional(name, type, getter, null);
  }

  /// Adds a field that is not written if its value `isEmpty`. A filter still sees that value.
  public <F> ObjectType<T> optional(
      String name, JsonType<F> type, Function<T, F> getter, @Nullable Predicate<F> isEmpty) {
    var all = new ArrayList<>(fields);
    all.add(new Field<>(name, type, getter, isEmpty));
    return new ObjectType<>(List.copyOf(all));
  }

  public ObjectType<T> string(String name, Function<T, String> getter) {
    return field(name, STRING, getter);
  }

  public ObjectType<T> integer(String name, ToLongFunction<T> getter) {
    return field(name, INTEGER, getter::applyAsLong);
  }

  @Override
  public void write(JsonBytes out, T value) {
    int start = out.length();
    for (Field<T, ?> field : fields) {
      field.write(out, value);
    }
    (out.length() > start ? out : out.raw(',')).array()[start] = '{'; // replaces the first comma
    out.raw('}');
  }

  @Override
  Predicate<T> compile(Comparison comparison, int depth) throws FilterException {
    if (depth < comparison.selector().size()) {
      for (Field<T, ?> field : fields) {
        if (field.name.equals(comparison.selector().get(depth))) {
          return field.compile(comparison, depth + 1);
        }
      }
    }
    String names = fields.stream().map(f -> f.name).collect(Collectors.joining(", "));
    throw comparison.error(
        depth == 0
            ? "must start with one of " + names
            : "must continue after "
                + comparison.selector().get(depth - 1)
                + " with one of "
                + names);
  }

  private static final class Field<T, F> {
    private final String name;
    private final byte[] prefix;
    private final JsonType<F> type;
    private final Function<T, F> getter;
    private final @Nullable Predicate<F> isEmpty;

    Field(String name, JsonType<F> type, Function<T, F> getter, @Nullable Predicate<F> isEmpty) {
      this.name = name;
      this.prefix = new JsonBytes().raw(',').string(name).raw(':').toByteArray();
      this.type = type;
      this.getter = getter;
      this.isEmpty = isEmpty;
    }

    void write(JsonBytes out, T owner) {
      F value = getter.apply(owner);
      if (isEmpty == null || !isEmpty.test(value)) {
        type.write(out.raw(prefix), value);
      }
    }

    Predicate<T> compile(Comparison comparison, int depth) throws FilterException {
      Predicate<F> test = type.compile(comparison, depth);
      return owner -> test.test(getter.apply(owner));
    }
  }
}
