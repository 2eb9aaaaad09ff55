package dev.verdigris.verify;

import dev.verdigris.crdt.Stamp;
import dev.verdigris.model.Seq;
import dev.verdigris.model.Timestamp;

/// The place of a row in the version that wrote it. A repaired node needs this to serve the row to
/// its peers as part of that version.
///
/// @param seq the row's sequence number
/// @param lastSeq the last sequence number of the version
public record LogPosition(Stamp stamp, Timestamp timestamp, Seq seq, Seq lastSeq) {}
