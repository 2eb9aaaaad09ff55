package dev.verdigris.sim;

import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.store.ReplicaConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// A temporary file with a simulated disk's database, for the production code that needs a path.
final class DatabaseFile implements AutoCloseable {
  /// The production code syncs these files, which takes no time in memory.
  private static final Path MEMORY = Path.of("/dev/shm");

  private final Path directory;

  /// Creates the name of a file that does not exist yet.
  DatabaseFile() {
    try {
      directory =
          Files.isWritable(MEMORY)
              ? Files.createTempDirectory(MEMORY, "verdigris-sim")
              : Files.createTempDirectory("verdigris-sim");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static DatabaseFile of(HostStore.Image disk) {
    var file = new DatabaseFile();
    try {
      Files.write(file.path(), ((ReplicaConfig.Location.Image) disk.database()).bytes());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return file;
  }

  Path path() {
    return directory.resolve("database");
  }

  /// Returns the file as a disk with the same schema files as `original`.
  HostStore.Image toImageLike(HostStore.Image original) {
    try (Connection connection = Connection.open(path(), OpenMode.READ_WRITE)) {
      connection.exec("PRAGMA journal_mode = DELETE"); // An in-memory database cannot use WAL mode.
      return new HostStore.Image(
          new ReplicaConfig.Location.Image(connection.serialize()), original.schemaChanged());
    }
  }

  @Override
  public void close() {
    try (Stream<Path> listing = Files.list(directory)) {
      List<Path> files = listing.toList();
      for (Path file : files) {
        Files.delete(file);
      }
      Files.delete(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
