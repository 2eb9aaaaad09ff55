/// Keeps the in-memory catalog equal to the tables and to this node's membership view.
///
/// Start with [CatalogLoader]. Everything here runs on its thread, `discovery-catalog`.
@NullMarked
package dev.verdigris.discovery.loader;

import org.jspecify.annotations.NullMarked;
