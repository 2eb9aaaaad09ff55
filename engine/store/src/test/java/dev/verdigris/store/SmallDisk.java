package dev.verdigris.store;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/// A disk of 16 MiB that can be filled, and made read-only while files on it are open, as the
/// kernel does to one that fails.
///
/// Who may mount gets a file system of its own in a file. For others, as a stand-in, the writer's
/// connection refuses what the disk would.
final class SmallDisk implements AutoCloseable {
  private final Path place;
  private final Path folder;
  private final boolean mounted;

  SmallDisk(Path place) throws IOException {
    this.place = place;
    mounted =
        shell(
            place,
            "truncate -s 16M image && mkfs.ext4 -q image && mkdir disk "
                + "&& mount -o loop image disk");
    folder = mounted ? place.resolve("disk") : place;
  }

  Path folder() {
    return folder;
  }

  /// Whether it is a disk, and no stand-in.
  boolean isMounted() {
    return mounted;
  }

  void fill(OneRowStore node) throws IOException {
    if (!mounted) {
      node.set("PRAGMA max_page_count = 1"); // as many as it has
      return;
    }
    var block = new byte[4_096];
    try (OutputStream out = Files.newOutputStream(folder.resolve("filler"))) {
      while (true) {
        out.write(block);
      }
    } catch (IOException _) { // there is no space left
    }
  }

  void makeRoom(OneRowStore node) throws IOException {
    if (mounted) {
      Files.delete(folder.resolve("filler"));
    } else {
      node.set("PRAGMA max_page_count = 100000");
    }
  }

  /// For good: the file system's journal is aborted.
  void makeReadOnly(OneRowStore node) throws IOException {
    if (!mounted || !shell(folder, "mount -o remount,abort .")) {
      node.set("PRAGMA query_only = ON");
    }
  }

  private static boolean shell(Path folder, String command) throws IOException {
    var process =
        new ProcessBuilder("sh", "-c", "PATH=$PATH:/usr/sbin:/sbin; " + command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(new File("/dev/null"));
    return process.start().onExit().join().exitValue() == 0;
  }

  @Override
  public void close() throws IOException {
    if (mounted) {
      shell(place, "umount disk || umount -l disk");
    }
  }
}
