/// Tracks the members that operators have removed, and the addresses that they leave unused. Start at
/// [dev.verdigris.removal.RemovalTracker]. Nothing here is thread-safe.
@NullMarked
package dev.verdigris.removal;

import org.jspecify.annotations.NullMarked;
