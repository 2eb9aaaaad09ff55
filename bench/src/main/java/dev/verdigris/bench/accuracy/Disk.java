package dev.verdigris.bench.accuracy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// A sparse ext4 file system on a loop device, which can be filled and frozen.
final class Disk {
  private static final int REMAINDER_BYTES = 4 << 20;

  private final Path directory;

  /// Mounts a new file system on an empty directory.
  Disk(Path directory) throws IOException, InterruptedException {
    this.directory = directory;
    String image = directory + ".img";
    Isolation.execute("mkfs.ext4", "-q", "-m", "0", image, "4G");
    Isolation.execute("mount", "-o", "loop", image, directory.toString());
  }

  /// Takes all free space.
  void fill() throws IOException, InterruptedException {
    Path filler = directory.resolve("filler");
    long bulk = Files.getFileStore(directory).getUsableSpace() - REMAINDER_BYTES;
    if (bulk > 0 && !Files.exists(filler)) {
      Isolation.execute("fallocate", "--length", String.valueOf(bulk), filler.toString());
    }
    try (var out =
        Files.newOutputStream(filler, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
      var block = new byte[1024];
      while (true) {
        out.write(block);
      }
    } catch (IOException failure) {
      if (Files.getFileStore(directory).getUsableSpace() > REMAINDER_BYTES) {
        throw failure;
      }
    }
  }

  void free() throws IOException {
    Files.delete(directory.resolve("filler"));
  }

  /// Blocks every write until [#thaw].
  void freeze() throws IOException, InterruptedException {
    Isolation.execute("fsfreeze", "--freeze", directory.toString());
  }

  void thaw() throws IOException, InterruptedException {
    Isolation.execute("fsfreeze", "--unfreeze", directory.toString());
  }
}
