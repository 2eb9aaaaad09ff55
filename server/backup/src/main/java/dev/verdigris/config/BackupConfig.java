package dev.verdigris.config;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Settings for scheduled backups.
///
/// @param folder the backup directory; null if a bucket is used or backups are disabled
/// @param bucket the S3 bucket; null if a directory is used or backups are disabled
/// @param interval the time between backups
/// @param keep the maximum number of backups to retain
public record BackupConfig(
    @Nullable Path folder, @Nullable Bucket bucket, Duration interval, int keep) {
  public static final Duration INTERVAL = Duration.ofDays(1);
  public static final int KEEP = 7;

  /// @param endpoint the URL of an S3-compatible object store; null for Amazon S3
  /// @param caFile the CAs trusted for the object store's certificate; null for the JVM's default
  ///     trust store
  /// @param prefix the key prefix of all snapshots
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
