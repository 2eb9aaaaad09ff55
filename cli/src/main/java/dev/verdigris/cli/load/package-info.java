/// The `load` command, which inserts the rows of a CSV, TSV, JSON or JSON Lines file through the
/// HTTP API. Start with `LoadCommand`, then read `Loader`.
///
/// Bytes become characters in `DecodingReader`, records in a `RecordReader`, rows in `RowMapper`
/// and statements in `Batch`. One task at a time runs all of these steps, while
/// another sends the previous batch. The command's thread waits for both, and owns the counts.
@NullMarked
package dev.verdigris.cli.load;

import org.jspecify.annotations.NullMarked;
