package dev.verdigris.store;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Lets a client transaction take effect only once on this node. The transaction first looks for its
/// key with [LocalSession#findIdempotencyKey], and stores the key with its result as its last step.
/// Both therefore commit atomically, and the single writer orders concurrent repeats.
public final class IdempotencyKeys {
  public static final Duration RETENTION = Duration.ofHours(24);

  /// A younger key is never deleted, because its client may still be retrying.
  public static final Duration RETENTION_MIN = Duration.ofMinutes(3);

  /// Beyond this many keys, or [#TOTAL_BYTES_MAX], the oldest are deleted.
  public static final int KEYS_MAX = 131_072;

  /// The limit on the results of all keys.
  public static final long TOTAL_BYTES_MAX = 128L << 20;

  /// While keys that are too young to delete exceed this size, further ones are rejected.
  public static final long RECENT_BYTES_MAX = 8 * TOTAL_BYTES_MAX;

  /// The limit on one result, which the caller must enforce.
  public static final int RESULT_BYTES_MAX = 4 << 20;

  /// @param user keys of different users are unrelated
  public record Key(String user, String text) {}

  /// @param request a digest, which shows whether a key was reused for another request
  /// @param position the token of the write; null if it changed no replicated row
  public record Entry(String request, String result, @Nullable String position) {}

  private IdempotencyKeys() {}
}
