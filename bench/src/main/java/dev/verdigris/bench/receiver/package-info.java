/// Measures what a host pays for the changes of other hosts. Start with [ReceiverBench].
///
/// One thread controls a run. Each writer and each live query has a thread of its own.
@NullMarked
package dev.verdigris.bench.receiver;

import org.jspecify.annotations.NullMarked;
