package dev.verdigris.discovery.dns;

import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.queries.QueryIndex;
import java.net.InetAddress;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Answers a [LookupRequest] as the server does over TCP, but without SQL zones and recursors.
final class CatalogLookup {
  private CatalogLookup() {}

  /// Blocks while the details of another region are fetched.
  static String respond(
      LookupRequest request, Catalog catalog, Supplier<QueryIndex> queries, DnsConfig config) {
    var catalogOnly =
        new DnsConfig(
            List.of(),
            config.domain(),
            config.ttlSeconds(),
            config.onlyPassing(),
            config.nearestFirst(),
            config.udpBytesMax(),
            List.of(),
            List.of());
    // This responder has only one query, so any thread may resume it.
    CompletableFuture<byte[]> response =
        new Responder(catalog, queries, List.of(), catalogOnly, new DnsStats())
            .respond(
                Base64.getDecoder().decode(request.message()),
                Transport.TCP,
                InetAddress.getLoopbackAddress(),
                Thread::startVirtualThread);
    if (response == null) {
      throw new IllegalArgumentException("the message is not a DNS query");
    }
    return Base64.getEncoder().encodeToString(response.join());
  }
}
