/// Records the writes that concurrent changes discard. Start with
/// [dev.verdigris.crr.discards.DiscardDetector], which decides what is lost;
/// [dev.verdigris.crr.discards.DiscardLog] stores it. Nothing here affects a merge.
///
/// The classes that write are confined to the thread that owns the write connection.
@NullMarked
package dev.verdigris.crr.discards;

import org.jspecify.annotations.NullMarked;
