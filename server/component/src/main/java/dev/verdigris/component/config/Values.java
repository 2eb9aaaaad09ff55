package dev.verdigris.component.config;

import java.util.List;
import java.util.Optional;

/// The values of a configuration that is being read, and the place to report what is wrong with it.
///
/// A `name` parameter selects one of the tables that the `*` in a key's path stands for; [#names]
/// lists them. It is empty for a key without a `*`.
public interface Values {
  /// Returns the value of a key, or its default; empty if it has neither.
  <T> Optional<T> find(Key<T> key, String name);

  default <T> Optional<T> find(Key<T> key) {
    return find(key, "");
  }

  /// Returns the value of a key that is required or has a default.
  default <T> T get(Key<T> key, String name) {
    return find(key, name)
        .orElseThrow(() -> new IllegalStateException(key.pathFor(name) + " has no value"));
  }

  default <T> T get(Key<T> key) {
    return get(key, "");
  }

  /// Returns where a key was set, for messages.
  String origin(Key<?> key);

  /// Returns whether a key was set, even if its value is invalid.
  boolean isSet(Key<?> key);

  /// Returns whether a table, or any key in it, is present.
  boolean has(String table);

  /// Returns the names that stand for the `*` in `table.*`, in file order.
  List<String> names(String table);

  /// Returns the settings with unknown keys that are in one of `tables` or resemble `key`.
  List<Setting> misspellings(Key<?> key, String... tables);

  /// Reports an error if a key that other keys make necessary is not set.
  void require(Key<?> key, String name);

  default void require(Key<?> key) {
    require(key, "");
  }

  /// Reports an error, which prevents the server from starting.
  void reject(String problem);

  /// Reports an error at the line of a setting.
  void reject(Setting setting, String problem);

  /// Reports an error about a value that is valid by itself.
  void reject(Key<?> key, String name, String problem);

  /// Reports a warning, which does not prevent the server from starting.
  void warn(String warning);
}
