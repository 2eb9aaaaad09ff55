/// Sets up the QUIC transport of a node: addresses, certificates, bootstrap peers, queue sizes and
/// frame compression.
///
/// Start with [Transports]. The transport itself is in `dev.verdigris.net`. DNS queries block, so
/// they run on virtual threads.
@NullMarked
package dev.verdigris.node.transport;

import org.jspecify.annotations.NullMarked;
