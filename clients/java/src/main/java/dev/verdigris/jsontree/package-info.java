/// Reads the client's responses into maps, lists and scalars. [dev.verdigris.jsontree.JsonTree] has no
/// state. This package is not part of the client's supported API.
@NullMarked
package dev.verdigris.jsontree;

import org.jspecify.annotations.NullMarked;
