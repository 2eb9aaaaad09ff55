package dev.verdigris.templates;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import org.jspecify.annotations.Nullable;

/// Detects changes to a template file, and reports one once the file has been stable for a full
/// poll interval.
///
/// The file is polled by path. This also detects a replaced file, a file reached through symbolic
/// links (as in Kubernetes) and a file on a network file system.
final class SourceFileWatcher {
  /// @param identity distinguishes a file from one that replaced it
  private record Stamp(FileTime modified, long bytes, @Nullable Object identity) {
    static final Stamp NONE = new Stamp(FileTime.fromMillis(0), 0, null);
  }

  private final Path file;
  private Stamp seen = Stamp.NONE;
  private Stamp reported = Stamp.NONE;

  SourceFileWatcher(Path file) {
    this.file = file;
  }

  /// Must be called before the file is read, so that its current state is not reported as a change.
  void markRead() {
    reported = stamp();
    seen = reported;
  }

  /// Polls the file and returns whether it has changed. Must be called at regular intervals.
  boolean poll() {
    Stamp now = stamp();
    boolean changed = !now.equals(reported) && now.equals(seen);
    seen = now;
    if (changed) {
      reported = now;
    }
    return changed;
  }

  /// Treats an inaccessible file as missing.
  private Stamp stamp() {
    try {
      var attributes = Files.readAttributes(file, BasicFileAttributes.class);
      return new Stamp(attributes.lastModifiedTime(), attributes.size(), attributes.fileKey());
    } catch (IOException _) {
      return Stamp.NONE;
    }
  }
}
