/// The HTTP API as a component of the server: the `[api]` section, and the adapter between the node
/// and `HttpServer`. Start with [HttpComponent].
@NullMarked
package dev.verdigris.http.component;

import org.jspecify.annotations.NullMarked;
