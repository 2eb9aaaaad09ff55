/// Measures one real agent among thousands of members that run in this process. Start with
/// `CrowdBench`; `CrowdRun` has the phases, and `Crowd` the members.
///
/// The members' state belongs to the thread of their `PacedLoop`. Each member also has a transport with
/// its own thread, which passes what the agent sends to that loop.
@NullMarked
package dev.verdigris.bench.crowd;

import org.jspecify.annotations.NullMarked;
