package dev.verdigris.sqlite;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/// An immutable in-memory copy of a database. Any number of connections can
/// [attach][Connection#attach] it without copying. Its memory is freed once it is unreachable.
public final class DatabaseImage {
  final MemorySegment bytes;

  /// Copies `source`.
  DatabaseImage(MemorySegment source) {
    bytes = Arena.ofAuto().allocate(source.byteSize(), Long.BYTES).copyFrom(source);
  }

  public long byteSize() {
    return bytes.byteSize();
  }
}
