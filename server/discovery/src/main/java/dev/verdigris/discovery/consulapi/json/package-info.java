/// JSON types, and Consul's filter language over them.
///
/// Start with [JsonType]. One declaration both writes a value and defines the selectors that a
/// [Filter] may use, so the two cannot disagree. Everything here is immutable and thread-safe.
@NullMarked
package dev.verdigris.discovery.consulapi.json;

import org.jspecify.annotations.NullMarked;
