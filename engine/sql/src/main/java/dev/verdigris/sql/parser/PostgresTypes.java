package dev.verdigris.sql.parser;

import dev.verdigris.sql.Name;
import dev.verdigris.sql.Span;
import dev.verdigris.sql.lexer.TokenKind;
import java.util.Locale;
import java.util.Set;

/// Parses PostgreSQL type names.
final class PostgresTypes {
  /// The types that can prefix a string literal, as in `DATE '2024-01-01'`.
  private static final Set<String> TYPED_LITERAL_TYPES =
      Set.of(
          "interval",
          "date",
          "time",
          "timetz",
          "timestamp",
          "timestamptz",
          "bool",
          "boolean",
          "json",
          "jsonb",
          "uuid",
          "numeric",
          "decimal",
          "int",
          "int2",
          "int4",
          "int8",
          "integer",
          "bigint",
          "smallint",
          "float4",
          "float8",
          "real",
          "bytea",
          "regclass",
          "regtype");

  private static final Set<String> INTERVAL_FIELDS =
      Set.of("year", "month", "day", "hour", "minute", "second");

  private PostgresTypes() {}

  /// Returns the number of tokens in a type name that is followed by a string literal, or 0 if
  /// there is none.
  static int typedLiteralPrefixLength(Tokens tokens) {
    if (tokens.is(TokenKind.QUOTED)
        || !TYPED_LITERAL_TYPES.contains(tokens.text(0).toLowerCase(Locale.ROOT))) {
      return 0;
    }
    int words = 1;
    if (tokens.kind(words) == TokenKind.LEFT_PAREN
        && tokens.kind(words + 2) == TokenKind.RIGHT_PAREN) {
      words += 3;
    }
    if (tokens.is(words, "with") || tokens.is(words, "without")) {
      words += 3;
    }
    return tokens.kind(words) == TokenKind.TEXT ? words : 0;
  }

  /// Parses an interval's field restriction, such as `HOUR TO MINUTE`. Returns an empty string if
  /// there is none.
  static String intervalFields(Tokens tokens) {
    if (!INTERVAL_FIELDS.contains(tokens.text(0).toLowerCase(Locale.ROOT))) {
      return "";
    }
    String first = tokens.consume();
    return tokens.accept(TokenKind.TO) ? first + " to " + tokens.consume() : first;
  }

  /// Parses a type and returns it with single spaces, without its schema, and with `[]` appended if
  /// it is an array.
  ///
  /// @param greedy whether all following words belong to the type, as in `CAST(x AS any words)`
  static String read(Tokens tokens, boolean greedy) {
    if (tokens.kind(1) == TokenKind.DOT) {
      tokens.markPostgresOnly();
      Name schema = tokens.label();
      tokens.consume();
      int outer = tokens.enter();
      String type = read(tokens, greedy);
      tokens.leave(outer);
      return qualified(schema, type);
    }
    var type = new StringBuilder(tokens.label().sql());
    if (greedy) {
      while (tokens.kind().isAlias() && !tokens.is(0, "array")) {
        type.append(' ').append(tokens.consume());
      }
    } else if (tokens.is(0, "precision") || tokens.is(0, "varying")) {
      type.append(' ').append(tokens.consume());
    }
    if (tokens.is(TokenKind.LEFT_PAREN)) {
      type.append(modifier(tokens));
    }
    if ((tokens.is(0, "with") || tokens.is(0, "without"))
        && tokens.is(1, "time")
        && tokens.is(2, "zone")) {
      type.append(' ')
          .append(tokens.consume())
          .append(' ')
          .append(tokens.consume())
          .append(' ')
          .append(tokens.consume());
    }
    boolean array = tokens.accept("array");
    while (tokens.accept(TokenKind.LEFT_BRACKET)) {
      tokens.accept(TokenKind.INTEGER);
      tokens.expect(TokenKind.RIGHT_BRACKET);
      array = true;
    }
    return type + (array ? "[]" : "");
  }

  /// Returns the name of a type in a schema, which is part of the name unless it is built in.
  static String qualified(Name schema, String type) {
    if (schema.is("public") || schema.is("pg_catalog") || schema.is("information_schema")) {
      return type;
    }
    int end = type.length();
    while (end > "[]".length() && type.startsWith("[]", end - "[]".length())) {
      end -= "[]".length();
    }
    String name = type.substring(0, end);
    return Name.inQuotes(schema.text() + '.' + Name.read(name, Span.SYNTHETIC).text()).sql()
        + type.substring(name.length());
  }

  private static String modifier(Tokens tokens) {
    var modifier = new StringBuilder();
    tokens.expect(TokenKind.LEFT_PAREN);
    modifier.append('(').append(tokens.signedNumber());
    if (tokens.accept(TokenKind.COMMA)) {
      modifier.append(", ").append(tokens.signedNumber());
    }
    tokens.expect(TokenKind.RIGHT_PAREN);
    return modifier.append(')').toString();
  }
}
