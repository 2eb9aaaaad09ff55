package dev.verdigris.http;

/// The request paths that both the handlers and the transport's fast path need to know.
final class ApiPaths {
  static final String TRANSACTIONS = "/v1/transactions";
  static final String QUERIES = "/v1/queries";

  private ApiPaths() {}
}
