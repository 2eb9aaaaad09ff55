/// Verifies that a database's rows, clocks, version logs and version vector are consistent, and
/// computes the digests with which replicas compare their contents. The checks only read and never
/// repair.
///
/// Start with `Checker`. Every object is confined to the thread that owns its connection. See
/// `docs/design/crdt-engine.md`.
@NullMarked
package dev.verdigris.crr.check;

import org.jspecify.annotations.NullMarked;
