package dev.verdigris.component.config;

/// How the value of a key is read; [Types] has those there are.
public interface Type<T> {
  /// @throws InvalidValueException if `setting` is no such value
  T read(Setting setting) throws InvalidValueException;

  /// Whether it is a path, or a list of them.
  default boolean isOfPaths() {
    return false;
  }

  /// Whether several values can be given.
  default boolean isList() {
    return false;
  }
}
