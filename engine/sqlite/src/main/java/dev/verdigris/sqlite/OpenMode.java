package dev.verdigris.sqlite;

/// How a database file is opened.
public enum OpenMode {
  /// Read-write. Creates the file if it does not exist.
  READ_WRITE_CREATE(0x6),
  /// Read-write. The file must exist.
  READ_WRITE(0x2),
  /// Read-only. In WAL mode, the directory must still be writable or the `-shm` file must exist.
  READ_ONLY(0x1);

  final int flags;

  OpenMode(int flags) {
    this.flags = flags;
  }
}
