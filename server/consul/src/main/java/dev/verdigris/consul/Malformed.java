package dev.verdigris.consul;

import org.jspecify.annotations.Nullable;

/// A service or check that is not as Consul documents them. It is left out, and the others are not.
final class Malformed extends RuntimeException {
  private static final long serialVersionUID = 1;
  private static final int SHOWN_CHARS_MAX = 80;

  Malformed(String field, @Nullable Object value) {
    super(field + " is " + shown(String.valueOf(value)), null, false, false);
  }

  private static String shown(String value) {
    return value.length() <= SHOWN_CHARS_MAX ? value : value.substring(0, SHOWN_CHARS_MAX) + "…";
  }
}
