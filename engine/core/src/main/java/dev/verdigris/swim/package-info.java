/// SWIM cluster membership: tracks which members are alive, suspected or down, and their round-trip
/// times. Start with [Swim], which routes inputs to [PacketHandler], [FailureDetector] and
/// [MembershipUpdater]. [Members#overrides] defines which update wins.
///
/// The classes perform no I/O and are confined to the event loop. The design is in
/// `docs/design/membership.md`. It follows Das, Gupta and Motivala, "SWIM", DSN 2002; the Lifeguard extensions (2018); and foca
/// 0.19, which Corrosion uses.
@NullMarked
package dev.verdigris.swim;

import org.jspecify.annotations.NullMarked;
