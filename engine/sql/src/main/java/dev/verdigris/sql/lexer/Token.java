package dev.verdigris.sql.lexer;

/// A SQL token.
///
/// @param start the start offset, inclusive
/// @param end the end offset, exclusive
public record Token(TokenKind kind, int start, int end) {}
