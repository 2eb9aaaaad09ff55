/// Models of Corrosion's broadcast protocols, and the Verdigris broadcast layer in the same
/// harness, for comparison. Start with `BaselineProtocol`, then `PlainPlumtree` and
/// `VerdigrisBroadcast`. Everything runs on the simulation's thread.
///
/// The models contain no Corrosion code and follow its observable behavior as of August 2026. See
/// also Leitão, Pereira, Rodrigues, Epidemic Broadcast Trees, SRDS 2007.
@NullMarked
package dev.verdigris.sim.baseline;

import org.jspecify.annotations.NullMarked;
