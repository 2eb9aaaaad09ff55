package dev.verdigris.node.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Tells that files have changed on disk once they were the same for a whole look: several files
/// that belong together are not written in one go. One thread.
///
/// Files are looked at by their names, so that one which is replaced is seen, also if it is reached
/// through links, as in Kubernetes. The system would tell of changes, but only of all in a folder,
/// and a database in it changes thousands of times a second.
public final class FileWatcher {
  /// @param identity tells a file from another that took its place
  private record Stamp(FileTime modified, long bytes, @Nullable Object identity) {
    static final Stamp NONE = new Stamp(FileTime.fromMillis(0), 0, null);
  }

  private final List<Path> files;
  private List<Stamp> seen;
  private List<Stamp> told;

  /// @param files that are known as they are now
  public FileWatcher(List<Path> files) {
    this.files = List.copyOf(files);
    this.told = stamps();
    this.seen = told;
  }

  /// Has the next look tell of the files in any case, as they may have changed before this began.
  public FileWatcher asIfNew() {
    told = List.of();
    return this;
  }

  /// Looks at the files. To be called at even intervals.
  ///
  /// @return whether they are others than when this was last true, and were so at the last look
  public boolean haveCome() {
    List<Stamp> now = stamps();
    boolean come = !now.equals(told) && now.equals(seen);
    if (come) {
      told = now;
    }
    seen = now;
    return come;
  }

  private List<Stamp> stamps() {
    return files.stream().map(FileWatcher::stamp).toList();
  }

  /// What cannot be seen is as if it were not there.
  private static Stamp stamp(Path file) {
    try {
      var attributes = Files.readAttributes(file, BasicFileAttributes.class);
      return new Stamp(attributes.lastModifiedTime(), attributes.size(), attributes.fileKey());
    } catch (IOException _) {
      return Stamp.NONE;
    }
  }
}
