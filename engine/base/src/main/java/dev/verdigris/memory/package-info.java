/// Divides the memory of the process among its components and nodes. Start with `MemoryPlan`. All
/// classes are thread-safe.
///
/// Sources: `docs/operations/limits.md` and `docs/design/memory.md`.
@NullMarked
package dev.verdigris.memory;

import org.jspecify.annotations.NullMarked;
