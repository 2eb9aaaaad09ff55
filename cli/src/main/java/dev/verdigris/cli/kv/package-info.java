/// The `kv` command, which reads and writes the KV table with SQL over the HTTP API. It reaches deleted
/// keys through the admin socket.
///
/// Start with [KvCommand]. Everything runs on the command's thread.
@NullMarked
package dev.verdigris.cli.kv;

import org.jspecify.annotations.NullMarked;
