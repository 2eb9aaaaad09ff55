/// Runs tasks on a thread, and waits for threads. Start with `TaskThread`. All classes are
/// thread-safe.
@NullMarked
package dev.verdigris.concurrent;

import org.jspecify.annotations.NullMarked;
