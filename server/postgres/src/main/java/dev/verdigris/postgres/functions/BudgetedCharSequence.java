package dev.verdigris.postgres.functions;

/// A string that limits how many characters can be read from it. This bounds regular expressions
/// with catastrophic backtracking, which cannot be interrupted otherwise.
final class BudgetedCharSequence implements CharSequence {
  /// The number of character reads allowed per search, which takes about one second.
  static final int READS_MAX = 100_000_000;

  private final String text;
  private int reads;

  BudgetedCharSequence(String text) {
    this.text = text;
  }

  @Override
  public char charAt(int index) {
    if (++reads > READS_MAX) {
      throw new IllegalArgumentException("the regular expression takes too long");
    }
    return text.charAt(index);
  }

  @Override
  public int length() {
    return text.length();
  }

  @Override
  public CharSequence subSequence(int start, int end) {
    return text.subSequence(start, end);
  }

  @Override
  public String toString() {
    return text;
  }
}
