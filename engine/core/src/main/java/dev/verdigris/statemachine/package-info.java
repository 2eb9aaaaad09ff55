/// Combines the protocols into one deterministic state machine, which the node runtime and the
/// simulator drive. Start with [NodeStateMachine#handle], which routes each input to its protocol
/// and then flushes every protocol's output.
///
/// One thread must own the state machine and pass it one input at a time. It performs no I/O.
/// `ARCHITECTURE.md` traces the path of a write through it.
@NullMarked
package dev.verdigris.statemachine;

import org.jspecify.annotations.NullMarked;
