/// Who asks, and what they may do: users, passwords, tokens and certificates.
///
/// - Not here: how a protocol carries a password or token (`verdigris.http`, `verdigris.postgres`);
///   the keys of the configuration (`verdigris.config`).
/// - Imports: nothing of ours. Imported by: agent, cli, http, postgres.
/// - Thread: values, and one holder of them that any thread may ask.
/// - Start at: `Identities`, then `Role`.
/// - Sources: RFC 5802 and RFC 7677 for what is kept of a password.
@NullMarked
package dev.verdigris.access;

import org.jspecify.annotations.NullMarked;
