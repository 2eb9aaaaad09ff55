package dev.verdigris.component.config;

/// Converts a raw setting to the value of a key. [Types] has the standard implementations.
public interface Type<T> {
  /// @throws InvalidValueException if `setting` is not a valid value of this type
  T read(Setting setting) throws InvalidValueException;

  /// Returns whether the value is a path or a list of paths.
  default boolean containsPaths() {
    return false;
  }

  /// Returns whether the key accepts several values.
  default boolean isList() {
    return false;
  }

  /// Returns whether the key also accepts a TOML table. Its setting then has one element for each
  /// member, whose value is a `Map.Entry`.
  default boolean acceptsTable() {
    return false;
  }
}
