/// Encodes SQLite values as JSON, so that a row has identical bytes in every API that sends it.
/// Start with `RowValues`, then `JsonBytes`. Call them on the thread that owns the statement being
/// read. `JsonTrees` is the server's reader for JSON of any shape, and works on any thread.
///
/// The format follows RFC 8259 and the section "Values" of `docs/reference/http.md`.
@NullMarked
package dev.verdigris.json;

import org.jspecify.annotations.NullMarked;
