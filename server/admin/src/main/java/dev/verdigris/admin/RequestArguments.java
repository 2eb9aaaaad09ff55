package dev.verdigris.admin;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The arguments of an [AdminRequest] as they have arrived, from which its record is read.
public record RequestArguments(Map<?, ?> fields) {
  /// The only command in a request's group.
  public record Command(String name, RequestArguments arguments) {
    /// Reads `{"GROUP":{"NAME":{...}}}`, and returns null for any other form.
    public static @Nullable Command in(Object json, String group) {
      RequestArguments commands = at(json, group);
      if (commands == null || commands.names().size() != 1) {
        return null;
      }
      String name = commands.names().getFirst();
      RequestArguments arguments = at(json, group, name);
      return arguments == null ? null : new Command(name, arguments);
    }
  }

  /// Returns the object at a path of keys, or null if there is none.
  public static @Nullable RequestArguments at(@Nullable Object json, String... path) {
    return JsonFields.at(json, path) instanceof Map<?, ?> object
        ? new RequestArguments(object)
        : null;
  }

  public List<String> names() {
    return fields.keySet().stream().map(String::valueOf).toList();
  }

  public @Nullable Object get(String name) {
    return fields.get(name);
  }

  /// Returns an empty string if the argument is absent or has another type.
  public String text(String name) {
    return JsonFields.text(fields, name);
  }

  /// Returns any value as a string, which is empty if the argument is absent.
  public String asText(String name) {
    return Objects.toString(get(name), "");
  }

  /// Returns null if the argument is absent.
  ///
  /// @throws IllegalArgumentException if it has another type, because ignoring it could lift a limit
  public <T> @Nullable T optional(String name, Class<T> type) {
    Object value = get(name);
    if (value != null && !type.isInstance(value)) {
      throw new IllegalArgumentException(
          "the field " + name + " must be a " + type.getSimpleName());
    }
    return type.cast(value);
  }

  /// Like [#optional], for a Boolean that is false by default.
  public boolean flag(String name) {
    return Boolean.TRUE.equals(optional(name, Boolean.class));
  }

  /// Like [#optional], for a list of strings.
  public @Nullable List<String> optionalTexts(String name) {
    List<?> list = optional(name, List.class);
    return list == null ? null : list.stream().map(String::valueOf).toList();
  }
}
