package dev.verdigris.config;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Snapshots that the node makes by itself.
///
/// @param folder where they are kept; null if in a bucket, or if it makes none
/// @param bucket where they are kept; null if in a folder, or if it makes none
/// @param interval from one to the next
/// @param keep how many there are at most
public record BackupConfig(
    @Nullable Path folder, @Nullable Bucket bucket, Duration interval, int keep) {
  public static final Duration INTERVAL = Duration.ofDays(1);
  public static final int KEEP = 7;

  /// @param endpoint of a store that speaks the protocol of S3; null for Amazon's own
  /// @param caFile authorities that may sign its certificate; null for those that Java knows
  /// @param prefix before the names of all snapshots
  public record Bucket(
      @Nullable URI endpoint,
      @Nullable Path caFile,
      String region,
      String name,
      String prefix,
      String accessKeyId,
      String secretAccessKey) {
    /// Keeps the secret out of logs.
    @Override
    public String toString() {
      return "Bucket[name=" + name + ", prefix=" + prefix + "]";
    }
  }
}
