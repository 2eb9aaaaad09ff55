package dev.verdigris.node.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Polls files for changes. A change is reported only after the files have been stable for one
/// polling interval, because related files are not written atomically. Not thread-safe.
///
/// Files are polled by path, so a replaced file is detected even behind symbolic links, as in
/// Kubernetes. File system notifications are not used because they cover a whole directory, and a
/// database in that directory changes thousands of times per second.
public final class FileWatcher {
  /// @param identity the file key, which distinguishes a file from its replacement
  private record Stamp(FileTime modified, long bytes, @Nullable Object identity) {
    static final Stamp NONE = new Stamp(FileTime.fromMillis(0), 0, null);
  }

  private final List<Path> files;
  private List<Stamp> lastPolled;
  private List<Stamp> lastReported;

  /// @param files the files to watch; their current state is the baseline
  public FileWatcher(List<Path> files) {
    this.files = List.copyOf(files);
    this.lastReported = stamps();
    this.lastPolled = lastReported;
  }

  /// Forces a change to be reported, for files that may have changed before this watcher was
  /// created.
  public FileWatcher markChanged() {
    lastReported = List.of();
    return this;
  }

  /// Polls the files. Call this at regular intervals.
  ///
  /// @return whether the files differ from the last reported state and are unchanged since the
  ///     previous poll
  public boolean pollForChange() {
    List<Stamp> now = stamps();
    boolean changed = !now.equals(lastReported) && now.equals(lastPolled);
    if (changed) {
      lastReported = now;
    }
    lastPolled = now;
    return changed;
  }

  boolean isEmpty() {
    return files.isEmpty();
  }

  private List<Stamp> stamps() {
    return files.stream().map(FileWatcher::stamp).toList();
  }

  /// Treats a file whose attributes cannot be read as missing.
  private static Stamp stamp(Path file) {
    try {
      var attributes = Files.readAttributes(file, BasicFileAttributes.class);
      return new Stamp(attributes.lastModifiedTime(), attributes.size(), attributes.fileKey());
    } catch (IOException _) {
      return Stamp.NONE;
    }
  }
}
