/// Prepares text for logs, messages and the output of checks. Start at [dev.verdigris.text.Secrets].
/// The package has no state, so any thread may use it.
@NullMarked
package dev.verdigris.text;

import org.jspecify.annotations.NullMarked;
