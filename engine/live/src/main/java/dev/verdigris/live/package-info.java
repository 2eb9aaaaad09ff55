/// Live queries: keeps each result equal to what a new `SELECT` would return, and publishes its
/// changes to subscribers. Start with `LiveQueries`, then read `LiveEngine.step`. The subpackage
/// `plan` decides how the changes of a query are computed.
///
/// `LiveQueries` and its streams may be used from any thread. The other classes document their own
/// threading rules. Sources: `docs/guides/live-queries.md`, `docs/design/live-queries.md`.
@NullMarked
package dev.verdigris.live;

import org.jspecify.annotations.NullMarked;
