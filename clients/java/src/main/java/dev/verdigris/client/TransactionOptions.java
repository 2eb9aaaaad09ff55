package dev.verdigris.client;

import java.net.URI;
import java.time.Duration;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Options for a transaction in a [Session]. Start with [#DEFAULT]; the methods that set an option
/// return a modified copy.
///
/// @param timeout the time limit on the node, rounded up to whole seconds; zero for no limit
/// @param replicas the number of other nodes that must store the transaction before the call
///     returns, or [#ALL_REPLICAS]
/// @param idempotencyKey makes separate calls with this key take effect once. Only one node knows a
///     key, so such a call goes to `node`, or else to the first address, and never fails over
/// @param node the only node to send the transaction to
public record TransactionOptions(
    Duration timeout, int replicas, @Nullable String idempotencyKey, @Nullable URI node) {
  /// Waits for all live nodes.
  public static final int ALL_REPLICAS = -1;

  private static final Pattern KEY = Pattern.compile("(?! )[ -~]{1,255}(?<! )");

  /// A timeout of 30 seconds, and no waiting for other nodes.
  public static final TransactionOptions DEFAULT =
      new TransactionOptions(Duration.ofSeconds(30), 0, null, null);

  public TransactionOptions {
    if (idempotencyKey != null && !KEY.matcher(idempotencyKey).matches()) {
      throw new IllegalArgumentException(
          "an idempotency key must have 1 to 255 printable ASCII characters");
    }
  }

  public TransactionOptions timeout(Duration limit) {
    return new TransactionOptions(limit, replicas, idempotencyKey, node);
  }

  public TransactionOptions replicas(int count) {
    return new TransactionOptions(timeout, count, idempotencyKey, node);
  }

  public TransactionOptions idempotencyKey(@Nullable String key) {
    return new TransactionOptions(timeout, replicas, key, node);
  }

  public TransactionOptions node(@Nullable URI address) {
    return new TransactionOptions(timeout, replicas, idempotencyKey, address);
  }
}
