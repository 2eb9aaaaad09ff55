/// Changes to the catalog: what this node has registered, and the rows that it publishes for that.
///
/// Start with [LocalRegistry], which any thread may call.
@NullMarked
package dev.verdigris.discovery.registry;

import org.jspecify.annotations.NullMarked;
