/// The interactive SQL prompt of `verdigris query`. Start with `Prompt`. The dot commands are
/// modeled on the SQLite shell; see also `docs/design/dependencies.md`.
///
/// One thread reads input, and each request runs on its own thread so that Ctrl-C can end the wait.
@NullMarked
package dev.verdigris.cli.prompt;

import org.jspecify.annotations.NullMarked;
