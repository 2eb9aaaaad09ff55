/// Serializes query results as JSON and buffers them, in memory or in a spill file, so that a slow
/// client does not occupy a database connection. Start with `RowJson` and `Spool`.
///
/// Rows are serialized on the thread that runs the statement. `Spool` passes them to the request
/// thread.
@NullMarked
package dev.verdigris.http.result;

import org.jspecify.annotations.NullMarked;
