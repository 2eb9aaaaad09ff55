/// The values, callbacks and exceptions that the store's API shares with the CRDT engine below it.
/// They are in a package of their own so that the engine's packages need not be exported. The
/// values are immutable.
@NullMarked
package dev.verdigris.store.types;

import org.jspecify.annotations.NullMarked;
