package dev.verdigris.store.database;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/// A 16 MiB disk that can be filled, and made read-only while files are open, as the kernel does
/// with a failing disk.
///
/// If the process may mount file systems, this is a loop-mounted image. Otherwise the errors are
/// simulated with pragmas on the write connection.
final class SmallDisk implements AutoCloseable {
  private final Path parent;
  private final Path directory;
  private final boolean mounted;

  SmallDisk(Path parent) throws IOException {
    this.parent = parent;
    mounted =
        shell(
            parent,
            "truncate -s 16M image && mkfs.ext4 -q image && mkdir disk "
                + "&& mount -o loop image disk");
    directory = mounted ? parent.resolve("disk") : parent;
  }

  Path directory() {
    return directory;
  }

  /// Returns whether this is a real file system rather than a simulation.
  boolean isMounted() {
    return mounted;
  }

  void fill(OneRowStore node) throws IOException {
    if (!mounted) {
      node.runPragma("PRAGMA max_page_count = 1"); // SQLite raises this to the current page count.
      return;
    }
    var block = new byte[4_096];
    try (OutputStream out = Files.newOutputStream(directory.resolve("filler"))) {
      while (true) {
        out.write(block);
      }
    } catch (IOException _) { // The disk is now full.
    }
  }

  void freeSpace(OneRowStore node) throws IOException {
    if (mounted) {
      Files.delete(directory.resolve("filler"));
    } else {
      node.runPragma("PRAGMA max_page_count = 100000");
    }
  }

  /// Makes the disk permanently read-only by aborting the file system's journal.
  void makeReadOnly(OneRowStore node) throws IOException {
    if (!mounted || !shell(directory, "mount -o remount,abort .")) {
      node.runPragma("PRAGMA query_only = ON");
    }
  }

  private static boolean shell(Path directory, String command) throws IOException {
    var process =
        new ProcessBuilder("sh", "-c", "PATH=$PATH:/usr/sbin:/sbin; " + command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(new File("/dev/null"));
    return process.start().onExit().join().exitValue() == 0;
  }

  @Override
  public void close() throws IOException {
    if (mounted) {
      shell(parent, "umount disk || umount -l disk");
    }
  }
}
