package dev.verdigris.sql;

/// A SQL token.
///
///
/// @param start the start offset, inclusive
/// @param end the end offset, exclusive
record Token(Kind kind, int start, int end) {}
