/// Helpers for collections that exist once for each member of a cluster. See [SmallCollections].
///
/// They keep no state, and add no synchronization to the collections that they are given.
@NullMarked
package dev.verdigris.collect;

import org.jspecify.annotations.NullMarked;
