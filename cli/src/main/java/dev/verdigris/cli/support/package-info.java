/// Code that several commands share: the global options, the selection of the node to connect to,
/// and requests to the admin socket. Start with `Target`, which resolves addresses and paths from
/// the options, the environment and the configuration file.
@NullMarked
package dev.verdigris.cli.support;

import org.jspecify.annotations.NullMarked;
