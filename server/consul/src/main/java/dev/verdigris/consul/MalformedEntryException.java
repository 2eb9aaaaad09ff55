package dev.verdigris.consul;

import org.jspecify.annotations.Nullable;

/// Thrown when a service or check does not match Consul's documented format. Only that entry is
/// skipped.
final class MalformedEntryException extends RuntimeException {
  private static final long serialVersionUID = 1;
  private static final int SHOWN_CHARS_MAX = 80;

  MalformedEntryException(String field, @Nullable Object value) {
    super(field + " is " + truncate(String.valueOf(value)), null, false, false);
  }

  private static String truncate(String value) {
    return value.length() <= SHOWN_CHARS_MAX ? value : value.substring(0, SHOWN_CHARS_MAX) + "…";
  }
}
