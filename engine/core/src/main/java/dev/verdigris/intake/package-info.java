/// Deduplicates incoming changesets and queues them, within limits, for the store to apply. Start
/// with [Intake#offerPushed], then read [SeenSet]. `dev.verdigris.broadcast` chooses the peers to
/// relay to.
///
/// The classes are confined to the event loop. The design is based on Corrosion's `handle_changes`,
/// but avoids its relay storms.
@NullMarked
package dev.verdigris.intake;

import org.jspecify.annotations.NullMarked;
