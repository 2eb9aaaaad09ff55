package dev.verdigris.importer;

import dev.verdigris.io.AtomicFiles;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Timestamp;
import dev.verdigris.sqlite.SqliteException;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/// Replaces a Corrosion database with its import, and keeps the original under another name.
///
/// The path always holds a complete database: the original until one rename puts the new file there.
/// The original stays locked until then, so Corrosion cannot add a write that the import would miss.
public final class InPlaceImport {
  private static final String ORIGINAL_SUFFIX = ".corrosion";

  /// @param original where Corrosion's database is now, as a single file
  public record Result(ImportReport report, Path original) {}

  private InPlaceImport() {}

  /// Converts a database. Must be called on a platform thread, while no node can start on the file.
  ///
  /// @param actorIfNone see [CorrosionImport.Request]
  /// @throws ImportException if the file is in use or cannot be imported. Its content is unchanged
  /// @throws IOException if a file cannot be read or written. The content is unchanged
  public static Result run(
      Path database, ActorId actorIfNone, Timestamp now, ImportProgress progress)
      throws IOException {
    Path file = database.toRealPath();
    var request = new CorrosionImport.Request(file, file, null, actorIfNone, now);
    try (SourceFile source = SourceFile.openExclusively(file);
        var files = new ImportFiles(file)) {
      ImportReport report = new CorrosionImport(request, progress).build(source, files);
      Files.delete(files.progress());
      // SQLite would apply a log that reappears after a power failure to the new database.
      for (String suffix : List.of("-wal", "-shm")) {
        Files.deleteIfExists(ImportFiles.sibling(file, suffix));
      }
      Path original = keepOriginal(file, files);
      AtomicFiles.sync(file.resolveSibling(""));
      AtomicFiles.rename(files.database(), file);
      return new Result(report, original);
    } catch (SqliteException failure) {
      throw ImportException.of(database, failure);
    }
  }

  /// Gives the original a second name, without replacing the original of an earlier conversion.
  private static Path keepOriginal(Path file, ImportFiles files) throws IOException {
    Path original = ImportFiles.sibling(file, ORIGINAL_SUFFIX);
    for (int number = 2; Files.exists(original); number++) {
      if (Files.isSameFile(original, file)) {
        return original; // An interrupted attempt came this far.
      }
      original = ImportFiles.sibling(file, ORIGINAL_SUFFIX + "-" + number);
    }
    try {
      return Files.createLink(original, file);
    } catch (UnsupportedOperationException | FileSystemException _) { // no hard links here
      Path copy = ImportFiles.sibling(files.database(), "-original");
      Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
      AtomicFiles.sync(copy);
      return Files.move(copy, original);
    }
  }
}
