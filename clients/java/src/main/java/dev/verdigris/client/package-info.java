/// Java client of the HTTP API: transactions, streamed queries, and streams that go on when a
/// connection breaks: live queries and the updates of a table.
///
/// - Not here: the server's side (`verdigris.http`); repeating a transaction, which is the caller's
///   choice.
/// - Imports: nothing of ours. Imported by: agent, cli, consul, templates.
/// - Thread: a client may be shared; every call blocks its caller. A stream belongs to one thread.
/// - Start at: `VerdigrisClient.transact`, `VerdigrisClient.subscribe`, then `ReconnectingStream`.
/// - Sources: `docs/http.md`, `docs/client.md`.
@NullMarked
package dev.verdigris.client;

import org.jspecify.annotations.NullMarked;
