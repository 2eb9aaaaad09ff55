package dev.verdigris.backup;

import dev.verdigris.config.BackupConfig;
import dev.verdigris.crr.types.Finding;
import dev.verdigris.node.storage.BackupProgress;
import dev.verdigris.node.storage.BackupRejectedException;
import dev.verdigris.node.storage.StagingDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.NoSuchUploadException;
import software.amazon.awssdk.utils.Md5Utils;

/// Stores snapshots in a bucket of Amazon S3 or an S3-compatible object store.
///
/// A snapshot is first written next to the database and then sent as a multipart upload, which
/// becomes visible only when it is complete.
public final class SnapshotBucket implements BackupTarget {

  /// S3 requires parts of at least 5 MiB and allows at most 10,000 parts.
  private static final long PART_BYTES_MIN = 16 << 20;

  private static final int PARTS_MAX = 10_000;

  /// The maximum number of failed uploads whose abort is retried with the next upload. Beyond this
  /// limit, the oldest are left for the object store to clean up.
  private static final int PENDING_ABORTS_MAX = 16;

  private final BackupConfig.Bucket bucket;
  private final List<Upload> pendingAborts = new ArrayList<>();
  private volatile @Nullable S3Client client;

  private record Upload(String key, String id) {}

  /// @param bucket the location and credentials; no request is sent until the first operation
  public SnapshotBucket(BackupConfig.Bucket bucket) {
    this.bucket = bucket;
  }

  /// A new client, as after a failed request, reads the trusted CAs again.
  private S3Client client() throws IOException {
    S3Client current = client;
    if (current == null) {
      current = S3Clients.create(bucket);
      client = current;
    }
    return current;
  }

  private <T> T execute(Function<S3Client, T> request) throws IOException {
    try {
      return request.apply(client());
    } catch (SdkException | UncheckedIOException failure) {
      client = null;
      throw new IOException(
          "request to bucket " + location() + " failed: " + failure.getMessage(), failure);
    }
  }

  private String location() {
    return bucket.name()
        + "/"
        + bucket.prefix()
        + " at "
        + (bucket.endpoint() == null ? bucket.region() : bucket.endpoint());
  }

  /// Lists only the keys with the prefix and none in "subdirectories", because the bucket may also
  /// hold any number of other programs' objects.
  @Override
  public List<String> names(String namePrefix, Predicate<String> filter) throws IOException {
    return execute(store ->
        store
            .listObjectsV2Paginator(request ->
                request.bucket(bucket.name()).prefix(bucket.prefix() + namePrefix).delimiter("/"))
            .contents()
            .stream()
            .map(object -> nameOf(object.key()))
            .filter(filter)
            .toList());
  }

  /// Uses only the last segment, because some stores drop leading and repeated slashes from a key.
  private String nameOf(String key) {
    return lastSegment(key).substring(lastSegment(bucket.prefix()).length());
  }

  private static String lastSegment(String key) {
    return key.substring(key.lastIndexOf('/') + 1);
  }

  /// Downloads a snapshot to a new file. After a failure, the caller must delete any partial file.
  public void download(String name, Path to) throws IOException {
    execute(store ->
        store.getObject(request -> request.bucket(bucket.name()).key(bucket.prefix() + name), to));
  }

  /// Starts the upload before copying the database. Copying a large database is expensive, and
  /// would be wasted if the object store is unreachable or rejects the request.
  @Override
  public List<Finding> add(Path database, String name, BooleanSupplier stop) throws IOException {
    Path directory = Objects.requireNonNull(database.toAbsolutePath().getParent());
    Snapshots.requireFreeSpace(database, directory);
    String key = bucket.prefix() + name;
    var upload =
        new Upload(
            key,
            execute(store ->
                store
                    .createMultipartUpload(request -> request.bucket(bucket.name()).key(key))
                    .uploadId()));
    pendingAborts.removeIf(this::tryAbort);
    boolean sent = false;
    try (StagingDirectory staging = StagingDirectory.createFor(database, ".uploading")) {
      Path snapshot = staging.file("snapshot.db");
      List<Finding> findings =
          Backup.createVerified(database, snapshot, Backup.Clocks.KEEP, BackupProgress.NONE, stop);
      List<CompletedPart> parts = sendParts(snapshot, upload, stop);
      execute(store ->
          store.completeMultipartUpload(request ->
              request
                  .bucket(bucket.name())
                  .key(key)
                  .uploadId(upload.id())
                  .multipartUpload(all -> all.parts(parts))));
      sent = true;
      return findings;
    } finally {
      if (!sent) {
        pendingAborts.add(upload);
        pendingAborts.removeIf(this::tryAbort);
        if (pendingAborts.size() > PENDING_ABORTS_MAX) {
          pendingAborts.removeFirst();
        }
      }
    }
  }

  private List<CompletedPart> sendParts(Path file, Upload upload, BooleanSupplier stop)
      throws IOException {
    long fileBytes = Files.size(file);
    long partBytes = Math.max(PART_BYTES_MIN, fileBytes / (PARTS_MAX - 1));
    var parts = new ArrayList<CompletedPart>();
    for (long from = 0; from < fileBytes; from += partBytes) {
      if (stop.getAsBoolean()) {
        throw new BackupRejectedException(Backup.INTERRUPTED);
      }
      long begin = from;
      long length = Math.min(partBytes, fileBytes - from);
      int number = parts.size() + 1;
      String checksum = md5(file, begin, length);
      String tag =
          execute(store ->
              store
                  .uploadPart(
                      request ->
                          request
                              .bucket(bucket.name())
                              .key(upload.key())
                              .uploadId(upload.id())
                              .partNumber(number)
                              .contentLength(length)
                              .contentMD5(checksum),
                      RequestBody.fromContentProvider(
                          () -> openPart(file, begin, length), length, "application/octet-stream"))
                  .eTag());
      parts.add(CompletedPart.builder().partNumber(number).eTag(tag).build());
    }
    return parts;
  }

  /// Returns the `Content-MD5` of a part. It lets the object store detect a damaged upload, and
  /// buckets with Object Lock require it.
  private static String md5(Path file, long from, long length) throws IOException {
    try (InputStream part = openPart(file, from, length)) {
      return Md5Utils.md5AsBase64(part);
    }
  }

  /// Opens one part of the file. Called again if the part has to be resent.
  private static InputStream openPart(Path file, long from, long length) {
    try {
      FileChannel channel = FileChannel.open(file);
      return new BoundedInput(Channels.newInputStream(channel.position(from)), length);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Aborts an upload, because the object store would otherwise keep and bill its hidden parts.
  /// Returns false if the abort failed and must be retried.
  private boolean tryAbort(Upload upload) {
    try {
      client()
          .abortMultipartUpload(
              request -> request.bucket(bucket.name()).key(upload.key()).uploadId(upload.id()));
      return true;
    } catch (NoSuchUploadException _) {
      return true;
    } catch (SdkException | IOException _) {
      return false;
    }
  }

  @Override
  public void remove(String name) throws IOException {
    execute(store ->
        store.deleteObject(request -> request.bucket(bucket.name()).key(bucket.prefix() + name)));
  }
}
