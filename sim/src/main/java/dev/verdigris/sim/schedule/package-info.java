/// Virtual time and seeded randomness. Start with `Schedule.step`, then `SeededRandom`. Nothing
/// here is thread-safe, because each simulation runs on one thread.
///
/// Source: Steele, Lea, Flood, Fast Splittable Pseudorandom Number Generators, OOPSLA 2014.
@NullMarked
package dev.verdigris.sim.schedule;

import org.jspecify.annotations.NullMarked;
