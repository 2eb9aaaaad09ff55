/// The conflict resolution rule that every replica must share. Start with [RowMerge#merge]. The
/// order of values is defined by `SqlValue`, and `dev.verdigris.crr` stores the clocks.
///
/// A [RowMerge] is confined to its owner's thread; the other types are immutable. The rule follows
/// cr-sqlite and Yu and Rostad, "A Low-Cost Set CRDT Based on Causal Lengths", PaPoC 2020.
@NullMarked
package dev.verdigris.crdt;

import org.jspecify.annotations.NullMarked;
