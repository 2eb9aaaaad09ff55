/// Carries bytes between nodes over QUIC, as datagrams, unidirectional messages and bidirectional
/// streams. It does not interpret the bytes or choose peers; `core` does both.
///
/// Start with [dev.verdigris.net.QuicTransport], then `Peer` for outbound and `InboundConnection`
/// for inbound traffic, and `OutboundRoute` for the fallback to TCP.
/// `QuicTransport` and `BiStream` are thread-safe; the state of each
/// connection is confined to its event loop. See RFC 9000, 9001, 9002 and 9221, and
/// `docs/design/transport.md`.
@NullMarked
package dev.verdigris.net;

import org.jspecify.annotations.NullMarked;
