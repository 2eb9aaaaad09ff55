/// What SQLite holds as JSON: the values of rows, byte for byte the same wherever they are sent.
///
/// - Not here: events and answers (`verdigris.http`, `verdigris.live`); reading JSON.
/// - Imports: sqlite. Imported by: http, live.
/// - Thread: the owner of the statement that is read.
/// - Start at: `RowValues`, then `JsonBytes`.
/// - Sources: RFC 8259; docs/http.md, "Values".
@NullMarked
package dev.verdigris.json;

import org.jspecify.annotations.NullMarked;
