package dev.verdigris.http.message;

/// The request paths that both the handlers and the transport's fast path need to know.
public final class ApiPaths {
  public static final String TRANSACTIONS = "/v1/transactions";
  public static final String QUERIES = "/v1/queries";
  public static final String SUBSCRIPTIONS = "/v1/subscriptions";

  private ApiPaths() {}
}
