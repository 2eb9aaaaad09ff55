/// The `load` command, which inserts the rows of a CSV, TSV, JSON or JSON Lines file through the
/// HTTP API. Start with `LoadCommand`, then read `Loader`.
///
/// Bytes become characters in `DecodingReader`, records in a `RecordReader`, rows in `RowMapper`
/// and statements in `Batch`. One thread runs all of these steps, while the command's thread sends
/// the previous batch. Only immutable batches pass between the two.
@NullMarked
package dev.verdigris.cli.load;

import org.jspecify.annotations.NullMarked;
