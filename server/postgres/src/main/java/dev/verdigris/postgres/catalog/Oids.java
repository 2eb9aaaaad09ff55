package dev.verdigris.postgres.catalog;

import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;
import java.util.zip.CRC32;

/// Numbers for what a schema holds. They come from names, so that a table has the same on all nodes
/// and after another one was added; only where two names meet in one number, which is rare, the
/// order counts.
final class Oids {
  /// PostgreSQL's own objects have smaller ones.
  static final long FIRST = 16384;

  private final Set<Long> taken = new HashSet<>();

  /// @param kind of the thing, as names of different kinds may be equal
  long take(String kind, String name) {
    var hash = new CRC32();
    hash.update((kind + ' ' + name).getBytes(StandardCharsets.UTF_8));
    long oid = FIRST + (hash.getValue() >> 2); // clients may read it as a signed number
    while (!taken.add(oid)) {
      oid++;
    }
    return oid;
  }
}
