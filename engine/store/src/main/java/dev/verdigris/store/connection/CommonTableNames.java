package dev.verdigris.store.connection;

import dev.verdigris.crr.tables.Names;
import dev.verdigris.sql.lexer.Lexer;
import dev.verdigris.sql.lexer.TokenKind;
import org.jspecify.annotations.Nullable;

/// Finds common table expressions that have an internal name.
///
/// SQLite reports such an expression to the authorizer in the same way as a trigger, so its body
/// would have the privileges of the engine's triggers. The check reads tokens, and therefore also
/// covers the bodies of views and triggers, and statements that the SQL parser does not support.
final class CommonTableNames {
  private CommonTableNames() {}

  /// Returns why a client may not run `sql`, or null if it may. Only SQL that contains part of an
  /// internal name is tokenized.
  static @Nullable String check(String sql) {
    if (!Names.mayContainInternal(sql)) {
      return null;
    }
    var lexer = new Lexer(sql);
    boolean followsWith = false;
    TokenKind previous = TokenKind.EOF;
    for (TokenKind kind = lexer.read(); kind != TokenKind.EOF; kind = lexer.read()) {
      followsWith |= previous == TokenKind.WITH;
      boolean startsItem =
          previous == TokenKind.WITH
              || previous == TokenKind.RECURSIVE
              || previous == TokenKind.COMMA;
      if (followsWith && startsItem && kind.isName()) {
        int quote = kind == TokenKind.QUOTED || kind == TokenKind.TEXT ? 1 : 0;
        String name = sql.substring(lexer.start() + quote, lexer.end() - quote);
        if (Names.isInternal(name) && isDefinitionAt(sql, lexer.end())) {
          return "the name " + name + " is internal; rename the common table expression";
        }
      }
      previous = kind;
    }
    return null;
  }

  /// Returns whether `[(columns)] AS [NOT] [MATERIALIZED] (` starts at `offset`.
  private static boolean isDefinitionAt(String sql, int offset) {
    var lexer = new Lexer(sql);
    lexer.at = offset;
    TokenKind kind = lexer.read();
    if (kind == TokenKind.LEFT_PAREN) {
      // A column list has no nested parentheses. Stopping at one keeps the whole check linear.
      do {
        kind = lexer.read();
      } while (kind != TokenKind.RIGHT_PAREN
          && kind != TokenKind.LEFT_PAREN
          && kind != TokenKind.EOF);
      if (kind != TokenKind.RIGHT_PAREN) {
        return false;
      }
      kind = lexer.read();
    }
    if (kind != TokenKind.AS) {
      return false;
    }
    do {
      kind = lexer.read();
    } while (kind == TokenKind.NOT || kind == TokenKind.MATERIALIZED);
    return kind == TokenKind.LEFT_PAREN;
  }
}
