/// HTTP requests and responses, independent of the protocol version: the parsed request head, the
/// request body, URL parameters, and the memory budget that all requests share. Start with
/// `RequestHead` and `RequestMemory`.
///
/// A request is confined to the thread that handles it, unless its class documents otherwise.
@NullMarked
package dev.verdigris.http.message;

import org.jspecify.annotations.NullMarked;
