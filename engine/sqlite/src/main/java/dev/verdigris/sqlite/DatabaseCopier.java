package dev.verdigris.sqlite;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// Copies whole databases into and out of a [Connection]: as bytes, as images, and by backup.
final class DatabaseCopier {
  /// The number of pages that [#restoreFrom] copies between two progress reports: a few megabytes.
  private static final int PAGES_PER_STEP = 1_024;

  // sqlite.org/c3ref/c_deserialize_freeonclose.html: SQLite owns the memory and may enlarge it.
  private static final int DESERIALIZE_OWNED = 1 | 2;
  private static final int DESERIALIZE_READONLY = 4;

  private final ConnectionHandle handle;
  private final ConnectionErrors errors;
  private final StatementCompiler compiler;
  private final Map<String, @Nullable DatabaseImage> images = new HashMap<>();

  DatabaseCopier(ConnectionHandle handle, ConnectionErrors errors, StatementCompiler compiler) {
    this.handle = handle;
    this.errors = errors;
    this.compiler = compiler;
  }

  byte[] serialize() {
    return serialized("main", image -> image.toArray(JAVA_BYTE));
  }

  DatabaseImage image(String schema) {
    return serialized(schema, DatabaseImage::new);
  }

  private <T> T serialized(String schema, Function<MemorySegment, T> copy) {
    long db = handle.require();
    try (Arena out = Arena.ofConfined()) {
      MemorySegment size = out.allocate(JAVA_LONG);
      long image = Native.serialize(db, out.allocateFrom(schema), size);
      long bytes = size.get(JAVA_LONG, 0);
      if (image == 0 && bytes != 0) {
        throw errors.failure(ResultCode.NOMEM);
      }
      try {
        return copy.apply(Native.MEMORY.asSlice(image, bytes));
      } finally {
        Native.free(image);
      }
    }
  }

  void deserialize(byte[] image) {
    long db = handle.require();
    // Allocate at least one byte: an empty database has an empty image, but SQLite requires a
    // pointer.
    long copy = Native.malloc(Math.max(image.length, 1));
    if (copy == 0) {
      throw errors.failure(ResultCode.NOMEM);
    }
    MemorySegment.copy(image, 0, Native.MEMORY, JAVA_BYTE, copy, image.length);
    try (Arena text = Arena.ofConfined()) { // SQLite frees the copy even when it fails
      MemorySegment schema = text.allocateFrom("main");
      errors.check(Native.deserialize(db, schema, copy, image.length, DESERIALIZE_OWNED));
    }
  }

  void attach(String schema, DatabaseImage image) {
    long db = handle.require();
    if (images.get(schema) == image) {
      return;
    }
    if (!images.containsKey(schema)) {
      compiler.exec("ATTACH ':memory:' AS " + schema);
      images.put(schema, null);
    }
    try (Arena text = Arena.ofConfined()) {
      errors.check(
          Native.deserialize(
              db,
              text.allocateFrom(schema),
              image.bytes.address(),
              image.byteSize(),
              DESERIALIZE_READONLY));
    }
    images.put(schema, image); // the reference keeps the image's memory alive
    compiler.exec(
        "PRAGMA " + schema + ".mmap_size = " + image.byteSize()); // avoids copying its pages
  }

  void restoreFrom(ConnectionHandle source, IntConsumer pagesLeft) {
    long db = handle.require();
    try (Arena text = Arena.ofConfined()) {
      long copy = Native.backupInit(source.require(), db, text.allocateFrom("main"));
      if (copy == 0) {
        throw errors.failure(ResultCode.ERROR);
      }
      int result;
      try {
        do {
          result = Native.backupStep(copy, PAGES_PER_STEP);
          pagesLeft.accept(Native.backupRemaining(copy));
        } while (result == ResultCode.OK);
      } finally {
        Native.backupFinish(copy); // rolls back an incomplete copy
      }
      if (result != ResultCode.DONE) {
        throw errors.failure(result);
      }
    }
  }

  /// Call this only after the connection has closed, because SQLite reads the images' memory.
  void releaseImages() {
    images.clear();
  }
}
