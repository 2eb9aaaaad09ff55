package dev.verdigris.component.config;

import java.util.List;

/// One section of the file: its keys, and the record that is made of them.
///
/// To add one: write a record of its values and a class that implements this, as `PerfSection` is;
/// name the class in [Sections#ALL]; give each key a row in `docs/configuration.md`. The rest of
/// the node reads it with `config.get(TheRecord.class)`.
interface Section<T> {
  /// The record that holds its values.
  Class<T> type();

  /// Each is checked by itself before [#check] and [#read].
  List<Key<?>> keys();

  /// Says what is wrong with several keys together, by `values.refuse`, or only odd, by
  /// `values.warn`. Values that are wrong by themselves count as not set here.
  default void check(Values values) {}

  /// Makes the record. Only called if nothing is wrong.
  T read(Values values);
}
