/// The values that the catalog consists of: nodes, service instances and checks.
///
/// Start with [Instance]. All types are immutable.
@NullMarked
package dev.verdigris.discovery.model;

import org.jspecify.annotations.NullMarked;
