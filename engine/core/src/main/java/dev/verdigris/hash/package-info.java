/// Non-cryptographic hash functions whose results must never change, because nodes store and
/// compare them. They have no state, so any thread may call them.
@NullMarked
package dev.verdigris.hash;

import org.jspecify.annotations.NullMarked;
