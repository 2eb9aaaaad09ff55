/// Reads and writes JSON. Start with `JsonTrees`, which handles values of any shape on any thread.
/// A `JsonBytes` encodes responses without building a tree, and belongs to one thread.
///
/// The format follows RFC 8259 and the section "Values" of `docs/reference/http.md`.
@NullMarked
package dev.verdigris.json;

import org.jspecify.annotations.NullMarked;
