package dev.verdigris.admin;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Receives the fields of an [AdminReply], or the arguments of an [AdminRequest].
public final class FieldWriter {
  private final Map<String, @Nullable Object> fields = new LinkedHashMap<>();

  private FieldWriter() {}

  /// Returns the JSON form of the fields that `content` writes, in their order.
  public static Map<String, @Nullable Object> object(Consumer<FieldWriter> content) {
    var json = new FieldWriter();
    content.accept(json);
    return json.fields;
  }

  /// @param value a JSON scalar, an [AdminReply], or a list or map of such values
  public void put(String name, @Nullable Object value) {
    fields.put(name, encode(value));
  }

  /// Omits the field if its value is null.
  public void putIfPresent(String name, @Nullable Object value) {
    if (value != null) {
      put(name, value);
    }
  }

  /// Returns a value with each [AdminReply] in it replaced by its JSON form.
  public static @Nullable Object encode(@Nullable Object value) {
    return switch (value) {
      case AdminReply reply -> reply.toJson();
      case List<?> list -> {
        var elements = new ArrayList<@Nullable Object>();
        list.forEach(each -> elements.add(encode(each)));
        yield elements;
      }
      case Map<?, ?> map -> {
        var object = new FieldWriter();
        map.forEach((name, each) -> object.put(String.valueOf(name), each));
        yield object.fields;
      }
      case null, default -> value;
    };
  }
}
