/// The `agent` command, which runs a node in the foreground and handles signals and service manager
/// notifications. Start with `NodeLauncher`.
@NullMarked
package dev.verdigris.cli.agent;

import org.jspecify.annotations.NullMarked;
