/// What we hold of every actor, and what it means to record that more is held.
///
/// - Not here: the tables it is kept in (the store writes a `VersionVectorDelta` with the rows it claims).
/// - Imports: model. Imported by: intake, sync, node, and the store.
/// - Thread: `VersionVector` and `PendingVersionVector` belong to the writer, `VersionVectorView` to the owner of the `Node`.
/// - Start at: `PendingVersionVector.place`, then `ApplyDecision`.
/// - Sources: `docs/vocabulary.md`; what Corrosion calls bookie.
@NullMarked
package dev.verdigris.versionvector;

import org.jspecify.annotations.NullMarked;
