package dev.verdigris.sqlite;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/// What a database held at one time. Any number of connections can [read it][Connection#attach]
/// where it is; its memory is given back once nobody refers to it.
public final class DatabaseImage {
  final MemorySegment bytes;

  /// @param source is copied
  DatabaseImage(MemorySegment source) {
    bytes = Arena.ofAuto().allocate(source.byteSize(), Long.BYTES).copyFrom(source);
  }

  public long byteSize() {
    return bytes.byteSize();
  }
}
