/// Lists the constraint violations caused by concurrent writes on different nodes, and resolves
/// those of `UNIQUE` constraints. Conflicts between writes to the same cell are resolved in
/// `dev.verdigris.crdt`.
///
/// Start with `Conflict`, then read `Conflicts` and `MergedConstraint`. Every object is confined
/// to the thread that owns its connection. See `docs/design/constraints.md`.
@NullMarked
package dev.verdigris.crr.conflicts;

import org.jspecify.annotations.NullMarked;
