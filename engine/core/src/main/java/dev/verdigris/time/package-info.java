/// The protocols' two notions of time: the monotonic [Moment] for timeouts and the [HybridClock]
/// for ordering events. The driver owns the timers and supplies the physical clock.
///
/// [Moment] is immutable and [HybridClock] is thread-safe. The clock follows Kulkarni, Demirbas,
/// Madappa, Avva and Leone, "Logical Physical Clocks", OPODIS 2014.
@NullMarked
package dev.verdigris.time;

import org.jspecify.annotations.NullMarked;
