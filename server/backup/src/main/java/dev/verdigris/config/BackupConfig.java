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
/// @param isDefaultFolder whether `folder` is `db.default_backup_folder`, in which backups yield
///     their space to the database
public record BackupConfig(
    @Nullable Path folder,
    @Nullable Bucket bucket,
    Duration interval,
    int keep,
    boolean isDefaultFolder) {
  public static final Duration INTERVAL = Duration.ofDays(1);
  public static final int KEEP = 7;

  /// Creates the settings for a destination that the operator has chosen.
  public BackupConfig(@Nullable Path folder, @Nullable Bucket bucket, Duration interval, int keep) {
    this(folder, bucket, interval, keep, false);
  }

  /// How the bucket's name appears in a request's URL.
  public enum Addressing {
    /// `https://host/bucket/key`
    PATH,
    /// `https://bucket.host/key`
    VIRTUAL
  }

  /// The source of the credentials for a bucket.
  public enum Credentials {
    /// The configured access key.
    KEY,
    /// The IAM role of the pod, container or instance.
    ROLE
  }

  /// @param endpoint the URL of an S3-compatible object store; null for Amazon S3
  /// @param caFile the CAs trusted for the object store's certificate; null for the JVM's default
  ///     trust store
  /// @param prefix the key prefix of all snapshots
  /// @param accessKeyId empty with role credentials, as is `secretAccessKey`
  public record Bucket(
      @Nullable URI endpoint,
      @Nullable Path caFile,
      String region,
      String name,
      String prefix,
      String accessKeyId,
      String secretAccessKey,
      Addressing addressing,
      Credentials credentials) {
    /// Creates a bucket that uses an access key and the default addressing.
    public Bucket(
        @Nullable URI endpoint,
        @Nullable Path caFile,
        String region,
        String name,
        String prefix,
        String accessKeyId,
        String secretAccessKey) {
      this(
          endpoint,
          caFile,
          region,
          name,
          prefix,
          accessKeyId,
          secretAccessKey,
          defaultAddressing(endpoint),
          Credentials.KEY);
    }

    /// Returns virtual-hosted addressing for Amazon S3, and path addressing for other stores.
    public static Addressing defaultAddressing(@Nullable URI endpoint) {
      return endpoint == null ? Addressing.VIRTUAL : Addressing.PATH;
    }

    public Bucket withPrefix(String other) {
      return new Bucket(
          endpoint,
          caFile,
          region,
          name,
          other,
          accessKeyId,
          secretAccessKey,
          addressing,
          credentials);
    }

    /// Keeps the secret out of logs.
    @Override
    public String toString() {
      return "Bucket[name=" + name + ", prefix=" + prefix + "]";
    }
  }
}
