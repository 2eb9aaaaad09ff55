/// Fault injection: which faults occur, when, and for how long. Faults can be combined freely and
/// revert automatically. Start with `Fault`, then `FaultInjector.begin`. Everything runs on the
/// simulation's thread.
///
/// Sources: FoundationDB's simulation workloads; Groce et al., Swarm Testing, ISSTA 2012.
@NullMarked
package dev.verdigris.sim.fault;

import org.jspecify.annotations.NullMarked;
