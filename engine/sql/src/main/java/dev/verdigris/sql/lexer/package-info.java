/// Splits SQL text into tokens, following SQLite's `tokenize.c`. Start with `Lexer`. The classes
/// share no mutable state, so any thread may use them.
@NullMarked
package dev.verdigris.sql.lexer;

import org.jspecify.annotations.NullMarked;
