package dev.verdigris.http;

/// A request that has come in one piece.
record WholeRequest(RequestHead head, byte[] body) {}
