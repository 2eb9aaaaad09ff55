/// The rules of the `postgres` dialect for queries and expressions, which resolve the type of every
/// value. Start with `TypedTranslator`. Objects last for one translation, which can run on any
/// thread.
@NullMarked
package dev.verdigris.postgres.sql.typed;

import org.jspecify.annotations.NullMarked;
