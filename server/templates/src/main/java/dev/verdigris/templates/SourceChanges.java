package dev.verdigris.templates;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import org.jspecify.annotations.Nullable;

/// Tells that a template has changed on disk, once it was the same for a whole look.
///
/// It is looked at by its name, so that a file which is replaced is seen, also if it is reached
/// through links, as in Kubernetes, or lies on another machine.
final class SourceChanges {
  /// @param identity tells a file from another that took its place
  private record Stamp(FileTime modified, long bytes, @Nullable Object identity) {
    static final Stamp NONE = new Stamp(FileTime.fromMillis(0), 0, null);
  }

  private final Path file;
  private Stamp seen = Stamp.NONE;
  private Stamp told = Stamp.NONE;

  SourceChanges(Path file) {
    this.file = file;
  }

  /// To be called before the file is read: what it is then needs not be told.
  void isRead() {
    told = stamp();
    seen = told;
  }

  /// Looks at the file. To be called at even intervals.
  boolean haveCome() {
    Stamp now = stamp();
    boolean come = !now.equals(told) && now.equals(seen);
    seen = now;
    if (come) {
      told = now;
    }
    return come;
  }

  /// What cannot be seen is as if it were not there.
  private Stamp stamp() {
    try {
      var attributes = Files.readAttributes(file, BasicFileAttributes.class);
      return new Stamp(attributes.lastModifiedTime(), attributes.size(), attributes.fileKey());
    } catch (IOException _) {
      return Stamp.NONE;
    }
  }
}
