package dev.verdigris.http.transport;

import dev.verdigris.http.message.RequestHead;

/// A request whose head and body were received together.
record BufferedRequest(RequestHead head, byte[] body) {}
