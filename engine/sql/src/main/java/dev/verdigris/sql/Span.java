package dev.verdigris.sql;

import org.jspecify.annotations.Nullable;

/// Where a piece of SQL stands in the text it was read from; [#MADE] if it was made, not read.
///
/// All spans are equal: two trees are equal if they say the same, wherever that was written.
public final class Span {
  /// The place of what no text contains.
  public static final Span MADE = new Span("", 0, 0);

  private final String source;
  private final int start;
  private final int end;

  /// @param source the whole text
  /// @param start the first index
  /// @param end the index behind the last
  Span(String source, int start, int end) {
    this.source = source;
    this.start = start;
    this.end = end;
  }

  public boolean isMade() {
    return end == 0;
  }

  /// An index into the text that was read, in chars.
  public int start() {
    return start;
  }

  /// The index behind the last char.
  public int end() {
    return end;
  }

  /// The SQL as it was written; empty if it was made.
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
    return isMade() ? "made" : start + ".." + end;
  }
}
