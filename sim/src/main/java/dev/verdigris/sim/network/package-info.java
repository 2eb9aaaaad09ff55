/// The simulated network: connectivity, latency and packet loss. Start with `SimNetwork.datagram`,
/// then `SimStream`. Everything runs on the simulation's thread.
///
/// Sources: RFC 9000 for the guarantees and termination of QUIC streams, and RFC 9002 for
/// retransmission.
@NullMarked
package dev.verdigris.sim.network;

import org.jspecify.annotations.NullMarked;
