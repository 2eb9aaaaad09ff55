/// The listening sockets of components: addresses that appear late or change on a reload, and sockets
/// that outlive a restart. Start with [AddressSet]. See `docs/design/restarts.md`.
///
/// All classes are thread-safe.
@NullMarked
package dev.verdigris.component.sockets;

import org.jspecify.annotations.NullMarked;
