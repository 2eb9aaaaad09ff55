/// The in-memory index that answers every lookup.
///
/// Start with [Catalog], which any thread may read without locks. [MemoryCatalog] implements it,
/// and applies one batch of edits at a time.
@NullMarked
package dev.verdigris.discovery.catalog;

import org.jspecify.annotations.NullMarked;
