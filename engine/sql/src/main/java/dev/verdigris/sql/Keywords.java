package dev.verdigris.sql;

import java.util.Arrays;
import java.util.List;

/// SQLite's keywords, for tools such as tab completion.
public final class Keywords {
  private static final List<String> ALL =
      Arrays.stream(Kind.values()).filter(Kind::isKeyword).map(Kind::name).sorted().toList();

  private Keywords() {}

  /// Returns all keywords, uppercase and sorted.
  public static List<String> all() {
    return ALL;
  }

  /// Returns whether `word` must be quoted to be used as an identifier.
  public static boolean isReserved(String word) {
    Kind kind = Kind.ofWord(word);
    return kind != Kind.WORD && !kind.isWord();
  }
}
