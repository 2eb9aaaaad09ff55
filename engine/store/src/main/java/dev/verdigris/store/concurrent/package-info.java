/// Hands results and exceptions from the threads of the store to the threads that wait for them.
/// Start with [BlockingResult]. No wait in this package ends on an interrupt; the interrupt status
/// is restored afterwards.
@NullMarked
package dev.verdigris.store.concurrent;

import org.jspecify.annotations.NullMarked;
