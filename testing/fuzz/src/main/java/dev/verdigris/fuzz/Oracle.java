package dev.verdigris.fuzz;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Reports a wrong result as a finding.
final class Oracle {
  private static final int SHOWN_CHARS_MAX = 1000;

  private Oracle() {}

  static void requireEqual(String subject, @Nullable Object expected, @Nullable Object actual) {
    if (!Objects.equals(expected, actual)) {
      throw new AssertionError(
          subject + "\nexpected: " + abbreviate(expected) + "\n but was: " + abbreviate(actual));
    }
  }

  private static String abbreviate(@Nullable Object value) {
    String text = String.valueOf(value);
    return text.length() > SHOWN_CHARS_MAX ? text.substring(0, SHOWN_CHARS_MAX) + "..." : text;
  }
}
