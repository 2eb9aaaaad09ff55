package dev.verdigris.discovery.bridge;

import dev.verdigris.discovery.definition.Json;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The values of a row or a key. A BLOB is a [ByteBuffer], so that rows compare by value.
public record Row(List<@Nullable Object> values) {
  /// Stands for a row that does not exist.
  public static final Row ABSENT = new Row(List.of());

  public static Row of(List<? extends @Nullable Object> values) {
    var copy = new ArrayList<@Nullable Object>(values);
    copy.replaceAll(each -> each instanceof byte[] blob ? ByteBuffer.wrap(blob) : each);
    return new Row(copy);
  }

  public boolean exists() {
    return !values.isEmpty();
  }

  public String text(int column) {
    return String.valueOf(values.get(column));
  }

  /// Returns an integer, or 0 for any other value.
  public long number(int column) {
    return values.get(column) instanceof Long number ? number : 0;
  }

  /// Returns the approximate length of the values as JSON.
  public int chars() {
    int chars = 0;
    for (Object each : values) {
      chars +=
          switch (each) {
            case String text -> text.length() + 3;
            case ByteBuffer blob -> 2 * blob.capacity() + 3;
            case null, default -> 8;
          };
    }
    return chars;
  }

  /// Returns an equal row that reuses the objects of `other` where their values are equal.
  Row sharing(Row other) {
    var copy = new ArrayList<>(values);
    for (int i = 0; i < other.values.size(); i++) {
      if (Objects.equals(copy.get(i), other.values.get(i))) {
        copy.set(i, other.values.get(i));
      }
    }
    return new Row(copy);
  }

  /// Returns the values as the client accepts them.
  @SuppressWarnings("ByteBufferBackingArray") // each buffer wraps a whole array
  public List<@Nullable Object> parameters() {
    var copy = new ArrayList<>(values);
    copy.replaceAll(each -> each instanceof ByteBuffer blob ? blob.array() : each);
    return copy;
  }

  /// Returns the values as JSON values, with BLOBs in hexadecimal.
  public List<@Nullable Object> json() {
    List<@Nullable Object> copy = parameters();
    copy.replaceAll(each -> each instanceof byte[] blob ? HexFormat.of().formatHex(blob) : each);
    return copy;
  }

  /// Returns a JSON object of the values.
  public Map<String, @Nullable Object> named(List<String> names) {
    var object = new LinkedHashMap<String, @Nullable Object>();
    json().forEach(value -> object.put(names.get(object.size()), value));
    return object;
  }

  @Override
  public String toString() {
    return Json.write(json());
  }
}
