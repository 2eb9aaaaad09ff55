/// The contract between the catalog and the front ends that serve it, such as DNS.
///
/// Start with [FrontEndType]. The types here are immutable.
@NullMarked
package dev.verdigris.discovery.frontend;

import org.jspecify.annotations.NullMarked;
