package dev.verdigris.discovery.dns;

import dev.verdigris.discovery.catalog.Lookup;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.ExtendedErrorCodeOption;
import org.xbill.DNS.Rcode;

/// What a [Zone] has for a name and a type.
sealed interface Answer {
  Answer NO_DATA = new NoData();
  Answer NO_SUCH_NAME = new NoSuchName();
  Failure NOT_AUTHORITATIVE =
      new Failure(
          Rcode.REFUSED,
          ExtendedErrorCodeOption.NOT_AUTHORITATIVE,
          "the name is outside this server's zones, and it does not recurse");

  /// Returns the records, or [#NO_DATA] if there are none.
  static Answer of(RecordSet records) {
    return records.isEmpty() ? NO_DATA : new Records(records);
  }

  /// Returns what may be said about a name, given how far the lookup can be trusted.
  static Answer of(Answer found, Lookup lookup) {
    if (lookup.isCertain()) {
      return found;
    }
    String reason =
        lookup.ageMillis() > 0
            ? "the region is silent"
            : "only a summary of the region is available";
    return new Timed(
        found instanceof NoSuchName || (found instanceof NoData && lookup.arrival() != null)
            ? new Failure(Rcode.SERVFAIL, ExtendedErrorCodeOption.NO_REACHABLE_AUTHORITY, reason)
            : found,
        0,
        false,
        lookup.arrival());
  }

  /// An answer with a TTL of its own.
  ///
  /// @param isNearestFirst whether to sort by distance, whatever the configuration says
  /// @param arrival if not null, the name should be looked up again when it completes
  record Timed(
      Answer answer,
      int ttlSeconds,
      boolean isNearestFirst,
      @Nullable CompletableFuture<Void> arrival)
      implements Answer {}

  /// Records of the requested type.
  record Records(RecordSet records) implements Answer {}

  /// The name is an alias. One of the CNAME records is sent, because a name can have only one.
  record Alias(RecordSet candidates) implements Answer {}

  /// The name, or a name below it, exists, but it has no record of the requested type.
  record NoData() implements Answer {}

  /// Neither the name nor a name below it exists (RFC 8020).
  record NoSuchName() implements Answer {}

  /// The query cannot be answered.
  ///
  /// @param extendedCode the extended DNS error (RFC 8914) that clients with EDNS receive
  /// @param reason its text, which must be short enough for a response of 512 bytes
  record Failure(int rcode, int extendedCode, String reason) implements Answer {}
}
