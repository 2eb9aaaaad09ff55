package dev.verdigris.cli.setup;

import dev.verdigris.backup.SnapshotBucket;
import dev.verdigris.backup.component.BackupSection;
import dev.verdigris.cli.sql.TerminalText;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.config.BackupConfig;
import dev.verdigris.config.ConfigSource;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/// A backup at an address `s3://BUCKET/KEY`.
record RemoteBackup(SnapshotBucket bucket, String name) {
  static final String SCHEME = "s3://";

  private static final int SUGGESTIONS_MAX = 20;

  /// Combines an address with the endpoint and the credentials of `[backup.s3]`.
  ///
  /// @param config the configuration file, which need not exist
  /// @throws CommandFailedException if the address is not that of one object
  static RemoteBackup at(String address, Path config, Map<String, String> environment)
      throws IOException {
    String[] parts = address.substring(SCHEME.length()).split("/", 2);
    if (parts[0].isEmpty()) {
      throw new CommandFailedException(address + " has no bucket; use s3://BUCKET/KEY");
    }
    String key = parts.length == 2 ? parts[1] : "";
    int nameStart = key.lastIndexOf('/') + 1;
    var source =
        new ConfigSource(
            config,
            environment,
            List.of(new ConfigSource.Option("backup.s3.bucket", parts[0], "--restore")));
    BackupConfig.Bucket settings =
        Objects.requireNonNull(source.readSection(new BackupSection()).bucket());
    var bucket = new SnapshotBucket(settings.withPrefix(key.substring(0, nameStart)));
    if (nameStart == key.length()) {
      // The newest backup is no safe default: an empty cluster may have made it.
      throw new CommandFailedException(address + " is not a file; " + suggestNames(bucket));
    }
    return new RemoteBackup(bucket, key.substring(nameStart));
  }

  void download(Path to) throws IOException {
    bucket.download(name, to);
  }

  private static String suggestNames(SnapshotBucket bucket) throws IOException {
    Comparator<String> byTime =
        Comparator.comparing(each -> each.substring(each.lastIndexOf('-') + 1));
    String newest =
        bucket.names("", each -> each.endsWith(".db")).stream()
            .sorted(byTime.reversed())
            .limit(SUGGESTIONS_MAX)
            .map(TerminalText::visible)
            .collect(Collectors.joining(", "));
    return newest.isEmpty()
        ? "it contains no backup either"
        : "add the name of a backup. The newest are: " + newest;
  }
}
