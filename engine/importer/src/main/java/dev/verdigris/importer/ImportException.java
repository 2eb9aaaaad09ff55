package dev.verdigris.importer;

import dev.verdigris.sqlite.SqliteException;
import java.nio.file.Path;

/// Thrown when a database cannot be imported. No database was created, and the message explains
/// what to do.
public final class ImportException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public ImportException(String message) {
    super(message);
  }

  static ImportException of(Path source, SqliteException failure) {
    return new ImportException(
        "cannot import "
            + source
            + ": "
            + failure.message()
            + (failure.isDiskError()
                ? "; the import needs write access and free space of about the file's size"
                : ""));
  }
}
