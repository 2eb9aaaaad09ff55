package dev.verdigris.consul;

import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Sends `GET` requests to Consul.
interface Transport extends AutoCloseable {
  /// The maximum response size. For comparison, 10,000 services take about 5 MiB.
  int RESPONSE_BYTES_MAX = 256 << 20;

  /// @param target the path and query string
  /// @return the response; cancelling the future aborts the request
  CompletableFuture<ConsulResponse> get(String target, Map<String, String> headers);

  @Override
  void close();
}
