/// Measures what a proxy waits for when it routes by live queries on the user's tables. Start with
/// [RoutingBench].
///
/// One thread controls a run. Each subscription has a thread of its own.
@NullMarked
package dev.verdigris.bench.routing;

import org.jspecify.annotations.NullMarked;
