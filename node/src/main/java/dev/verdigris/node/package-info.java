/// Runs a Verdigris node inside an application. Start with [dev.verdigris.node.VerdigrisNode].
///
/// The public types of this package are the supported embedding API. The subpackages contain the
/// implementation, which the server also uses, and may change between releases.
@NullMarked
package dev.verdigris.node;

import org.jspecify.annotations.NullMarked;
