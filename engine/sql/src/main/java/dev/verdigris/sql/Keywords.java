package dev.verdigris.sql;

import java.util.Arrays;
import java.util.List;

/// The words that SQLite knows, for those who help to write SQL.
public final class Keywords {
  private static final List<String> ALL =
      Arrays.stream(Kind.values()).filter(Kind::isKeyword).map(Kind::name).sorted().toList();

  private Keywords() {}

  /// In capital letters, in order.
  public static List<String> all() {
    return ALL;
  }

  /// Whether `word` can be no name without quotes.
  public static boolean isReserved(String word) {
    Kind kind = Kind.ofWord(word);
    return kind != Kind.WORD && !kind.isWord();
  }
}
