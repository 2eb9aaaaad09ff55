/// Files and ports of the local host. `AtomicFiles` replaces files, and `ReservedPort` provides the
/// loopback ports of local clusters and tests. Both are thread-safe, and may block.
@NullMarked
package dev.verdigris.io;

import org.jspecify.annotations.NullMarked;
