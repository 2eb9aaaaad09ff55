/// Keeps the in-memory catalog equal to the tables.
///
/// Start with [CatalogLoader]. It reads on its thread, `discovery-catalog`, and hands the edits to
/// the health thread.
@NullMarked
package dev.verdigris.discovery.loader;

import org.jspecify.annotations.NullMarked;
