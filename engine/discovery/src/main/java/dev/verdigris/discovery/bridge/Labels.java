package dev.verdigris.discovery.bridge;

import java.util.Locale;

/// The lowercase names by which tables, logs and the admin socket refer to states.
final class Labels {
  private Labels() {}

  static String of(Enum<?> state) {
    return state.name().toLowerCase(Locale.ROOT);
  }

  /// Returns the state that has this label, or else `unknown`.
  static <S extends Enum<S>> S parse(String label, S[] states, S unknown) {
    for (S each : states) {
      if (of(each).equals(label)) {
        return each;
      }
    }
    return unknown;
  }
}
