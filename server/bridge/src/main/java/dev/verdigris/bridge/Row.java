package dev.verdigris.bridge;

import dev.verdigris.jsontree.JsonTree;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The values of a row or a key. A BLOB is a [ByteBuffer], so that rows compare by value.
record Row(List<@Nullable Object> values) {
  /// Stands for a row that does not exist.
  static final Row ABSENT = new Row(List.of());

  static Row of(List<? extends @Nullable Object> values) {
    var copy = new ArrayList<@Nullable Object>(values);
    copy.replaceAll(each -> each instanceof byte[] blob ? ByteBuffer.wrap(blob) : each);
    return new Row(copy);
  }

  boolean exists() {
    return !values.isEmpty();
  }

  String text(int column) {
    return String.valueOf(values.get(column));
  }

  /// Returns an integer, or 0 for any other value.
  long number(int column) {
    return values.get(column) instanceof Long number ? number : 0;
  }

  /// Returns the values as the client accepts them.
  @SuppressWarnings("ByteBufferBackingArray") // each buffer wraps a whole array
  List<@Nullable Object> parameters() {
    var copy = new ArrayList<>(values);
    copy.replaceAll(each -> each instanceof ByteBuffer blob ? blob.array() : each);
    return copy;
  }

  /// Returns the values as JSON values, with BLOBs in hexadecimal.
  List<@Nullable Object> json() {
    List<@Nullable Object> copy = parameters();
    copy.replaceAll(each -> each instanceof byte[] blob ? HexFormat.of().formatHex(blob) : each);
    return copy;
  }

  /// Returns a JSON object of the values.
  Map<String, @Nullable Object> named(List<String> names) {
    var object = new LinkedHashMap<String, @Nullable Object>();
    json().forEach(value -> object.put(names.get(object.size()), value));
    return object;
  }

  @Override
  public String toString() {
    return JsonTree.toText(json());
  }
}
