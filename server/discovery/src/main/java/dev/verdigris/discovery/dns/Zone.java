package dev.verdigris.discovery.dns;

import org.xbill.DNS.Name;

/// A source of records for one domain and the names below it. Called on the `dns` thread.
interface Zone {
  Name origin();

  /// Returns the TTL of the zone's records.
  int ttlSeconds();

  /// Looks up a name in memory. [Responder] adds the SOA and NS records of the origin.
  ///
  /// @param name the origin or a name below it, in any case
  Answer lookup(Name name, int type);
}
