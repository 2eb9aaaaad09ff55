/// Runs a cluster of real processes under load and faults, and checks the guarantees of
/// `docs/reference/guarantees.md`. Start with `Chaos`, which alternates rounds of `Fault`s with
/// checks by `ConvergenceCheck`.
///
/// The calling thread owns the nodes and injects the faults. Each node has a `Client` thread and a
/// `LiveResult` thread, and all clients record their outcomes in the thread-safe `History`.
@NullMarked
package dev.verdigris.bench.chaos;

import org.jspecify.annotations.NullMarked;
