package dev.verdigris.cli.doctor;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A JSON value from the admin socket, with accessors that follow a path of field names.
///
/// @param json a map, list, string, number, boolean or null
public record AdminResponse(@Nullable Object json) {
  /// Thrown when a field is missing, which means that the node runs a different release.
  public static final class MissingFieldException extends RuntimeException {
    private static final long serialVersionUID = 1;

    MissingFieldException(String name) {
      super(
          "the node's response has no `" + name + "` field because it runs a different release",
          null,
          false,
          false);
    }
  }

  public AdminResponse at(String... names) {
    Object value = json;
    for (String name : names) {
      if (!(value instanceof Map<?, ?> map) || !map.containsKey(name)) {
        throw new MissingFieldException(name);
      }
      value = map.get(name);
    }
    return new AdminResponse(value);
  }

  /// Returns whether an optional field is present and not null.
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

  public List<AdminResponse> list(String... names) {
    return at(names).json() instanceof List<?> values
        ? values.stream().map(AdminResponse::new).toList()
        : List.of();
  }

  /// Returns the number of entries in the object at the given path.
  int size(String... names) {
    return at(names).json() instanceof Map<?, ?> map ? map.size() : 0;
  }
}
