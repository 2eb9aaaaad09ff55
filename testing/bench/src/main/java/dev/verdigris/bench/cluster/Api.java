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

/// Sends transactions to nodes over kept HTTP/1.1 connections without waiting for the answers. It
/// does little else, because what it takes of the processor the nodes do not have.
///
/// Any thread may send. There are as many connections as transactions under way at once.
public final class Api implements AutoCloseable {
  /// A node that has not answered for this long will not.
  static final Duration PATIENCE = Duration.ofSeconds(60);

  private final String token;

  /// By node; the one used last is taken first.
  private final Map<URI, ConcurrentLinkedDeque<ApiConnection>> idle = new ConcurrentHashMap<>();

  private volatile boolean closed;

  /// @param token that each request carries
  public Api(String token) {
    this.token = token;
  }

  /// @param statements a JSON array as the API takes it
  /// @return completes once the transaction is committed; exceptionally if it is not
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
    for (ApiConnection kept = free.pollFirst(); kept != null; kept = free.pollFirst()) {
      if (kept.send(request, committed)) {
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

  /// Waits until all are committed.
  ///
  /// @throws CompletionException if one is not, or not in time
  static void await(Collection<CompletableFuture<Void>> transactions) {
    CompletableFuture.allOf(transactions.toArray(CompletableFuture[]::new))
        .orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS)
        .join();
  }

  /// Closes what is idle now, and the rest as it gets idle.
  @Override
  public void close() {
    closed = true;
    idle.values().forEach(free -> free.forEach(ApiConnection::close));
  }
}
