/// The `consul` command: the options and exit codes of a move from Consul, and the mirror as a separate process.
///
/// Start at [ConsulCommand], which runs on the main thread. The steps are in [dev.verdigris.migration.Migration].
@NullMarked
package dev.verdigris.cli.consul;

import org.jspecify.annotations.NullMarked;
