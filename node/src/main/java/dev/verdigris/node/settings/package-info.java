/// The settings of a node, as immutable records. Start with [NodeSettings].
///
/// This package does not read configuration files. The server maps its TOML configuration to these
/// records, and an embedding application builds them in code.
@NullMarked
package dev.verdigris.node.settings;

import org.jspecify.annotations.NullMarked;
