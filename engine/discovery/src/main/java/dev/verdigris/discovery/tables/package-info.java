/// The replicated tables of the catalog, and the conversion between their rows and the model.
///
/// Start with [CatalogTables]. A [CatalogRows] belongs to the thread of its connection.
@NullMarked
package dev.verdigris.discovery.tables;

import org.jspecify.annotations.NullMarked;
