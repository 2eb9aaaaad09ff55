/// Crash recovery testing: repeatedly kills a store at a random moment under heavy load and checks
/// the database. Start with `Torture.run`, then `Victim` and `CrashRecoveryCheck`.
///
/// The parent checks on one thread, and the victim is a separate process with several writer
/// threads. Source: sqlite.org/atomiccommit.html.
@NullMarked
package dev.verdigris.bench.torture;

import org.jspecify.annotations.NullMarked;
