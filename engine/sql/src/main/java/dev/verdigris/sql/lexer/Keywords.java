package dev.verdigris.sql.lexer;

import java.util.Arrays;
import java.util.List;

/// SQLite's keywords, for tools such as tab completion.
public final class Keywords {
  private static final List<String> ALL =
      Arrays.stream(TokenKind.values())
          .filter(TokenKind::isKeyword)
          .map(TokenKind::name)
          .sorted()
          .toList();

  private Keywords() {}

  /// Returns all keywords, uppercase and sorted.
  public static List<String> all() {
    return ALL;
  }

  /// Returns whether `word` must be quoted to be used as an identifier.
  public static boolean isReserved(String word) {
    TokenKind kind = TokenKind.ofWord(word);
    return kind != TokenKind.WORD && !kind.isWord();
  }
}
