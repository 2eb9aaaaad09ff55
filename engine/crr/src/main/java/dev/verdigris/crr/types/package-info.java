/// The values, callbacks and exceptions of the CRDT engine that appear in the store's API. This is
/// the only package that the engine exports to all modules. The values are immutable.
@NullMarked
package dev.verdigris.crr.types;

import org.jspecify.annotations.NullMarked;
