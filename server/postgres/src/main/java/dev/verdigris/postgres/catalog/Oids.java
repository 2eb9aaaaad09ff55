package dev.verdigris.postgres.catalog;

import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;
import java.util.zip.CRC32;

/// Assigns OIDs to schema objects. An OID is a hash of the name, so a table has the same OID on all
/// nodes and keeps it when other tables are added. The order of assignment matters only for the
/// rare hash collisions.
final class Oids {
  /// Smaller OIDs belong to PostgreSQL's built-in objects.
  static final long FIRST = 16384;

  private final Set<Long> assigned = new HashSet<>();

  /// @param kind the kind of object, because objects of different kinds may have the same name
  long assign(String kind, String name) {
    var hash = new CRC32();
    hash.update((kind + ' ' + name).getBytes(StandardCharsets.UTF_8));
    long oid = FIRST + (hash.getValue() >> 2); // clients may read the OID as a signed integer
    while (!assigned.add(oid)) {
      oid++;
    }
    return oid;
  }
}
