/// The `query` and `exec` commands, which run SQL through the HTTP API. Start with `QueryCommand`.
/// `LiveTable` draws the result of a live query in a terminal.
@NullMarked
package dev.verdigris.cli.query;

import org.jspecify.annotations.NullMarked;
