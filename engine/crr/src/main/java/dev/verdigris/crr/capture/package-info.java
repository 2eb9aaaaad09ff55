/// Captures local writes: records the rows that triggers report during a transaction and writes
/// their clocks. The trigger SQL is in `dev.verdigris.crr.tables`.
///
/// Start with `Capture`, then read `ClockWriter`. Every object is confined to the thread that owns
/// its connection. See `docs/design/crdt-engine.md#capturing-local-writes`.
@NullMarked
package dev.verdigris.crr.capture;

import org.jspecify.annotations.NullMarked;
