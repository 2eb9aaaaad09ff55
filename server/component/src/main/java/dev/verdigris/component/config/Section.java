package dev.verdigris.component.config;

import java.util.List;

/// A section of the configuration: its keys, and the record that is built from their values.
///
/// To add a key, declare a [Key], return it from [#keys], read it in [#read], and describe it in
/// the manual's configuration reference.
public interface Section<T> {
  /// Returns the class of the record, by which `Config.get` finds the section.
  Class<T> type();

  /// Returns the keys. Each is validated separately before [#check] and [#read] are called.
  List<Key<?>> keys();

  /// Validates the keys in combination, and reports errors and warnings to `values`. A value that
  /// is invalid by itself counts as not set here.
  default void check(Values values) {}

  /// Builds the record. Called only if the configuration has no errors.
  T read(Values values);
}
