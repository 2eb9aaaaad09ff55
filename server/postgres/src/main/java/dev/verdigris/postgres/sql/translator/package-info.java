/// Walks a statement, resolves its names, and translates the syntax that SQLite lacks. Start with
/// `Translator`. Objects last for one translation, which can run on any thread.
@NullMarked
package dev.verdigris.postgres.sql.translator;

import org.jspecify.annotations.NullMarked;
