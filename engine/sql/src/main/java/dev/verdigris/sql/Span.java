package dev.verdigris.sql;

import org.jspecify.annotations.Nullable;

/// The position of a node in the text that it was parsed from, or [#SYNTHETIC] for a node that was
/// created by code.
///
/// All spans are equal, so that the equality of trees does not depend on source positions.
public final class Span {
  /// The span of a node that has no source text.
  public static final Span SYNTHETIC = new Span("", 0, 0);

  private final String source;
  private final int start;
  private final int end;

  /// @param source the complete input
  /// @param start the start offset, inclusive
  /// @param end the end offset, exclusive
  public Span(String source, int start, int end) {
    this.source = source;
    this.start = start;
    this.end = end;
  }

  public boolean isSynthetic() {
    return end == 0;
  }

  /// Returns the start offset in the input, in chars.
  public int start() {
    return start;
  }

  /// Returns the exclusive end offset in the input.
  public int end() {
    return end;
  }

  /// Returns the SQL as written, or an empty string for a synthetic node.
  public String text() {
    return source.substring(start, end);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Span;
  }

  @Override
  public int hashCode() {
    return 0;
  }

  @Override
  public String toString() {
    return isSynthetic() ? "synthetic" : start + ".." + end;
  }
}
