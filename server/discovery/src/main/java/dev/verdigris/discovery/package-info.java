/// Service discovery as a component of the server: the `[discovery]` section, and the assembly of
/// the catalog with its front ends.
///
/// Start with [DiscoverySection]. Without that section, no class of the catalog is loaded.
@NullMarked
package dev.verdigris.discovery;

import org.jspecify.annotations.NullMarked;
