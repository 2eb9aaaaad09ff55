/// The commands that form a cluster: `init`, `join`, `join-token`, `node` and `ca`.
///
/// Start with `InitCommand`. `HostSetup` holds the steps that it shares with `JoinCommand`, and
/// `dev.verdigris.pki` does the cryptography. All of it runs on the command's thread.
@NullMarked
package dev.verdigris.cli.setup;

import org.jspecify.annotations.NullMarked;
