package dev.verdigris.http;

/// A request whose head and body were received together.
record BufferedRequest(RequestHead head, byte[] body) {}
