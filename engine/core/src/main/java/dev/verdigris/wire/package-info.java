/// The wire format, with one codec per message family. Start with [WireFormat], then read
/// [MessageCodec#decode]. `dev.verdigris.protocol` defines the messages, and `dev.verdigris.net`
/// frames and transports them.
///
/// The public methods are static and stateless, so any thread may call them.
/// `docs/internals/wire.md` specifies the format. Varints are those of Protocol Buffers, restricted
/// to their shortest encoding.
@NullMarked
package dev.verdigris.wire;

import org.jspecify.annotations.NullMarked;
