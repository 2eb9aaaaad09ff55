package dev.verdigris.sql;

/// A SQL token.
///
///
/// @param start the start offset, inclusive
/// @param end the end offset, exclusive
record Token(TokenKind kind, int start, int end) {}
