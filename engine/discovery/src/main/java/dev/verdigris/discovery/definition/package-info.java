/// What users register: services and checks, and the parser for Consul's JSON form of them.
///
/// Start with [Definitions]. All types are immutable.
@NullMarked
package dev.verdigris.discovery.definition;

import org.jspecify.annotations.NullMarked;
