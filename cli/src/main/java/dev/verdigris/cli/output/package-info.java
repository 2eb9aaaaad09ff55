/// Output helpers that several commands share: indented JSON, informational lines, progress reports
/// and terminal detection.
@NullMarked
package dev.verdigris.cli.output;

import org.jspecify.annotations.NullMarked;
