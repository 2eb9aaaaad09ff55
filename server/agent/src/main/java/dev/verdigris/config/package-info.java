/// Reads the configuration from a TOML file, the environment and command-line options into one
/// record for each section.
///
/// Start with [Config] and [ConfigSource]. `Components` lists all sections and components.
/// `docs/reference/configuration.md` describes every key. All public types are immutable.
///
/// The released records of some components are in this package too, but in the components' modules.
@NullMarked
package dev.verdigris.config;

import org.jspecify.annotations.NullMarked;
