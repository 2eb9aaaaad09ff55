package dev.verdigris.postgres.types;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Collects the elements of an array while it is parsed, and checks that all sub-arrays of a
/// dimension have the same length.
final class ArrayShape {
  static final int DIMENSIONS_MAX = 6;

  private static final int UNKNOWN = -1;

  private final String source;
  private final List<Value> elements = new ArrayList<>();
  private final int[] sizes = new int[DIMENSIONS_MAX];
  private final int[] counts = new int[DIMENSIONS_MAX];
  private int depth;
  private int dimensions = UNKNOWN;

  /// @param source the text being parsed, for error messages
  ArrayShape(String source) {
    this.source = source;
    Arrays.fill(sizes, UNKNOWN);
  }

  void open() {
    if (depth == DIMENSIONS_MAX) {
      throw malformed();
    }
    counts[depth++] = 0;
  }

  void add(Value element) {
    elements.add(element);
    if (depth > 0) {
      if (dimensions != UNKNOWN && dimensions != depth) {
        throw malformed();
      }
      dimensions = depth;
      counts[depth - 1]++;
    }
  }

  void close() {
    depth--;
    if (sizes[depth] != UNKNOWN && sizes[depth] != counts[depth]) {
      throw malformed();
    }
    sizes[depth] = counts[depth];
    if (depth > 0) {
      counts[depth - 1]++;
    }
  }

  /// Returns the parsed array.
  ArrayValue build() {
    return of(Arrays.copyOf(sizes, Math.max(0, dimensions)));
  }

  ArrayValue of(int[] dimensionSizes) {
    return new ArrayValue(
        elements.isEmpty() ? List.of() : Arrays.stream(dimensionSizes).boxed().toList(), elements);
  }

  private InvalidValueException malformed() {
    return new InvalidValueException(
        InvalidValueException.BAD_TEXT,
        "malformed array literal: " + InvalidValueException.quoted(source));
  }
}
