package dev.verdigris.sql;

/// A word or sign of SQL.
///
/// @param start its first index
/// @param end the index behind its last char
record Token(Kind kind, int start, int end) {}
