/// Reads JSON into maps, lists and scalars. The client and the command line share
/// [dev.verdigris.jsontree.JsonTree], which has no state. This package is not part of the client's
/// supported API.
@NullMarked
package dev.verdigris.jsontree;

import org.jspecify.annotations.NullMarked;
