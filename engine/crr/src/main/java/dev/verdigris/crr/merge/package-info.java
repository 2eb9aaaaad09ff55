/// Merges remote changes into rows and clocks, and buffers or parks the versions that cannot be
/// merged yet. The conflict resolution rules are in `dev.verdigris.crdt`.
///
/// Start with `RemoteWrites`, then read `Merger` and `TableRows`. Every object is confined to the
/// thread that owns its connection. See `docs/design/crdt-engine.md#merging`.
@NullMarked
package dev.verdigris.crr.merge;

import org.jspecify.annotations.NullMarked;
