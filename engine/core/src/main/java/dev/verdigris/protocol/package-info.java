/// The types exchanged between the state machine and its driver, and between nodes. Each family is
/// a sealed interface in one file. Start with [Input] and [Effect], then read [Message] and
/// [SyncMessage].
///
/// Every type is an immutable value. The package contains no protocol logic; `dev.verdigris.wire`
/// encodes the messages as specified in `docs/internals/wire.md`. The design follows the sans-I/O
/// style of foca and quinn-proto.
@NullMarked
package dev.verdigris.protocol;

import org.jspecify.annotations.NullMarked;
