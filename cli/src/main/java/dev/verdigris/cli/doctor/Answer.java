package dev.verdigris.cli.doctor;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A value that a node gave on its admin socket, read by the names on the way into it.
///
/// @param json maps, lists, strings, numbers, booleans and null
public record Answer(@Nullable Object json) {
  /// A node of another release does not say this.
  public static final class NotSaid extends RuntimeException {
    private static final long serialVersionUID = 1;

    NotSaid(String name) {
      super("the node does not tell `" + name + "`: it is of another release", null, false, false);
    }
  }

  public Answer at(String... names) {
    Object value = json;
    for (String name : names) {
      if (!(value instanceof Map<?, ?> map) || !map.containsKey(name)) {
        throw new NotSaid(name);
      }
      value = map.get(name);
    }
    return new Answer(value);
  }

  /// Whether it says something of what not every node has.
  boolean has(String name) {
    return json instanceof Map<?, ?> map && map.get(name) != null;
  }

  boolean isNull() {
    return json == null;
  }

  public long number(String... names) {
    return at(names).json() instanceof Number number ? number.longValue() : 0;
  }

  double real(String... names) {
    return at(names).json() instanceof Number number ? number.doubleValue() : 0;
  }

  boolean flag(String... names) {
    return Boolean.TRUE.equals(at(names).json());
  }

  String text(String... names) {
    return String.valueOf(at(names).json());
  }

  public List<Answer> list(String... names) {
    return at(names).json() instanceof List<?> values
        ? values.stream().map(Answer::new).toList()
        : List.of();
  }

  /// How many entries a map has.
  int size(String... names) {
    return at(names).json() instanceof Map<?, ?> map ? map.size() : 0;
  }
}
