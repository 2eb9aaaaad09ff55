/// Parses SQL parameter values from the command line and formats result rows. Start with `Format`
/// and `ParameterValues`. Each object is immutable or confined to the thread that created it.
///
/// The formats follow RFC 4180 (CSV) and RFC 8259 (JSON). Character widths follow Markus Kuhn's
/// `wcwidth`.
@NullMarked
package dev.verdigris.cli.sql;

import org.jspecify.annotations.NullMarked;
