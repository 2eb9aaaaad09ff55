/// The configuration: a file, the environment and options, read into a record for each section.
///
/// - Not here: what a key does; each record is handed to the part that it configures.
/// - Imports: access, logs. Imported by: agent, cli.
/// - Thread: every type is an immutable value.
/// - Start at: `Section`, which says how to add one; `PerfSection` is the smallest.
/// - Sources: `docs/configuration.md`, which lists every key; TOML 1.0.
@NullMarked
package dev.verdigris.config;

import org.jspecify.annotations.NullMarked;
