/// Reads the data that the demo replicates: the machine's services and package databases, CSV and
/// NDJSON. Start with `Inputs`, then read `Table`. The classes have no mutable state and can be
/// used from any thread.
///
/// The formats are specified in services(5), deb822(5), RFC 4180 and the NDJSON specification 1.0.
@NullMarked
package dev.verdigris.cli.input;

import org.jspecify.annotations.NullMarked;
