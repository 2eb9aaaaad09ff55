package dev.verdigris.postgres.functions;

/// A text that lets itself be read a limited number of times: some regular expressions never end,
/// and nobody could stop them.
final class BudgetedCharSequence implements CharSequence {
  /// Chars that one search may read, about a second.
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
