/// Non-cryptographic hash functions whose results must equal Corrosion's. They have no state, so
/// any thread may call them.
@NullMarked
package dev.verdigris.hash;

import org.jspecify.annotations.NullMarked;
