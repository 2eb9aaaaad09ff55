/// Broadcasts new changesets: chooses the recipients, schedules resends and enforces rate limits.
/// Start with [Broadcast], then read [Tree]. `dev.verdigris.intake` decides which changesets are
/// new, and `dev.verdigris.sync` repairs losses.
///
/// The classes are confined to the event loop. The design is in `docs/design/broadcast.md`. It is based on
/// Leitão, Pereira and Rodrigues, "Epidemic Broadcast Trees", SRDS 2007.
@NullMarked
package dev.verdigris.broadcast;

import org.jspecify.annotations.NullMarked;
