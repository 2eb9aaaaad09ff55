package dev.verdigris.consul;

import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Carries questions to Consul, each by a `GET`.
interface Transport extends AutoCloseable {
  /// The longest answer there can be. 10,000 services have some 5 MiB.
  int ANSWER_BYTES_MAX = 256 << 20;

  /// @param target path and query
  /// @return cancelled, it gives the question up
  CompletableFuture<Answer> get(String target, Map<String, String> headers);

  @Override
  void close();
}
