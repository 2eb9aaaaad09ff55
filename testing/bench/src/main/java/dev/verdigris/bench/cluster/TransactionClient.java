package dev.verdigris.bench.cluster;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;

/// Sends transactions to nodes asynchronously over persistent HTTP/1.1 connections. The client is
/// minimal because it competes with the nodes for CPU time.
///
/// Thread-safe. Each transaction in flight uses its own connection.
public final class TransactionClient implements AutoCloseable {
  /// How long to wait for a response before treating the node as failed.
  static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(60);

  private final String token;

  /// Idle connections by node, most recently used first.
  private final Map<URI, ConcurrentLinkedDeque<ApiConnection>> idle = new ConcurrentHashMap<>();

  private volatile boolean closed;

  /// Creates a client that sends the bearer token `token` with every request.
  public TransactionClient(String token) {
    this.token = token;
  }

  /// Sends a transaction.
  ///
  /// @param statements a JSON array in the format of the HTTP API
  /// @return a future that completes when the transaction commits, or exceptionally if it fails
  public CompletableFuture<Void> transact(URI node, String statements) {
    byte[] body = statements.getBytes(StandardCharsets.UTF_8);
    byte[] head =
        ("POST /v1/transactions HTTP/1.1\r\nhost: "
                + node.getAuthority()
                + "\r\nauthorization: Bearer "
                + token
                + "\r\ncontent-type: application/json\r\n"
                + "content-length: "
                + body.length
                + "\r\n\r\n")
            .getBytes(StandardCharsets.UTF_8);
    var request = new byte[head.length + body.length];
    System.arraycopy(head, 0, request, 0, head.length);
    System.arraycopy(body, 0, request, head.length, body.length);
    var committed = new CompletableFuture<Void>();
    try {
      send(node, request, committed);
    } catch (IOException failure) {
      committed.completeExceptionally(failure);
    }
    return committed;
  }

  private void send(URI node, byte[] request, CompletableFuture<Void> committed)
      throws IOException {
    var free = idle.computeIfAbsent(node, _ -> new ConcurrentLinkedDeque<>());
    for (ApiConnection pooled = free.pollFirst(); pooled != null; pooled = free.pollFirst()) {
      if (pooled.send(request, committed)) {
        return;
      }
    }
    new ApiConnection(
            node,
            connection -> {
              free.addFirst(connection);
              if (closed) {
                connection.close();
              }
            })
        .send(request, committed);
  }

  /// Waits until all transactions have committed.
  ///
  /// @throws CompletionException if one fails or times out
  static void await(Collection<CompletableFuture<Void>> transactions) {
    CompletableFuture.allOf(transactions.toArray(CompletableFuture[]::new))
        .orTimeout(RESPONSE_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
        .join();
  }

  /// Closes idle connections now and busy ones when their responses arrive.
  @Override
  public void close() {
    closed = true;
    idle.values().forEach(free -> free.forEach(ApiConnection::close));
  }
}
