/// The version vector with gaps, which records the versions that this node has stored for every
/// actor (Corrosion calls it the bookie). Start with [PendingVersionVector#decide], then read
/// [ApplyDecision]. The store persists each [VersionVectorDelta] in the same transaction as the
/// rows that it covers.
///
/// [VersionVector] and [PendingVersionVector] are confined to the writer thread, and
/// [VersionVectorView] to the event loop.
@NullMarked
package dev.verdigris.versionvector;

import org.jspecify.annotations.NullMarked;
