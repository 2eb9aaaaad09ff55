package dev.verdigris.discovery.dns;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import org.xbill.DNS.ExtendedFlags;
import org.xbill.DNS.Flags;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;

/// Relays queries for other domains to the recursors, and their responses back (RFC 5625). It changes
/// only the ID and a UDP size above the node's limit, and has no cache. Thread-safe.
///
/// A query waits for a lookup of the same question that is in progress. That ends a forwarding loop,
/// even if a recursor rewrites the query: when it returns, it waits for the lookup that has sent it.
final class Forwarder {
  /// @param lookupsMax the most lookups in progress
  /// @param waitingMax the most queries that wait for them
  record Limits(int lookupsMax, int waitingMax, Recursors.Timing timing) {
    /// Stub resolvers give up after 5 seconds.
    static final Limits DEFAULT =
        new Limits(256, 1_024, new Recursors.Timing(Recursors.STAGGER, Duration.ofMillis(4_500)));
  }

  /// Includes whatever a client changes when it retries a failing query in another way.
  private record Question(
      Record asked,
      Transport transport,
      boolean hasEdns,
      boolean wantsDnssec,
      boolean disablesChecking) {}

  private record Lookup(WireMessage query, CompletableFuture<Recursors.Reply> reply) {}

  private final Recursors recursors;
  private final List<Network> networks;
  private final int udpBytesMax;
  private final Recursors.Timing timing;
  private final Map<Question, Lookup> lookups = new ConcurrentHashMap<>();
  private final Semaphore running;
  private final Semaphore waiting;

  Forwarder(Recursors recursors, DnsConfig config, Limits limits) {
    this.recursors = recursors;
    this.networks = config.forwardNetworks();
    this.udpBytesMax = config.udpBytesMax();
    this.timing = limits.timing();
    this.running = new Semaphore(limits.lookupsMax());
    this.waiting = new Semaphore(limits.waitingMax());
  }

  boolean serves(InetAddress client) {
    return client.isLoopbackAddress() || networks.stream().anyMatch(each -> each.contains(client));
  }

  /// Returns a recursor's response, which still needs the client's ID. The future fails at a limit, and
  /// if no recursor responds in time.
  ///
  /// @param query the parsed form of `message`
  CompletableFuture<WireMessage> forward(WireMessage message, Query query, Transport transport) {
    OPTRecord edns = query.edns();
    boolean isUdp = transport == Transport.UDP;
    boolean acceptsTooMuch = isUdp && edns != null && edns.getPayloadSize() > udpBytesMax;
    WireMessage relayed = acceptsTooMuch ? message.withPayloadSize(udpBytesMax) : message;
    var question =
        new Question(
            query.question(),
            transport,
            edns != null,
            edns != null && (edns.getFlags() & ExtendedFlags.DO) != 0,
            message.hasFlag(Flags.CD));
    if (!waiting.tryAcquire()) {
      return failure("too many queries are waiting");
    }
    return joinOrStart(question, relayed)
        .whenComplete((_, _) -> waiting.release())
        .thenApply(Recursors.Reply::message)
        .thenApply(
            response -> isUdp && response.length() > udpBytesMax ? response.truncated() : response);
  }

  private CompletableFuture<Recursors.Reply> joinOrStart(Question question, WireMessage query) {
    // The lookup starts only once it is in the map, and leaves the map before any client is
    // answered.
    var start = new CompletableFuture<List<Recursor>>();
    var created =
        new Lookup(
            query,
            start
                .thenCompose(candidates -> lookUp(candidates, query, question.transport()))
                .whenComplete((_, _) -> lookups.remove(question)));
    Lookup earlier = lookups.putIfAbsent(question, created);
    if (earlier == null) {
      start.complete(recursors.byPreference());
      return created.reply();
    } else if (earlier.query().equalsIgnoringId(query)) {
      return earlier.reply();
    }
    // With another cookie or flag, for example, the query needs a response of its own. Only the
    // recursor
    // that has just responded is known not to send it back.
    return earlier
        .reply()
        .thenCompose(reply ->
            reply.message().rcode() == Rcode.SERVFAIL
                ? failure("the same question has just failed")
                : lookUp(List.of(reply.recursor()), query, question.transport()));
  }

  private CompletableFuture<Recursors.Reply> lookUp(
      List<Recursor> candidates, WireMessage query, Transport transport) {
    if (!running.tryAcquire()) {
      return failure("too many lookups are in progress");
    }
    return CompletableFuture.supplyAsync(
            () -> awaitReply(candidates, query, transport), Recursors.THREADS)
        .whenComplete((_, _) -> running.release());
  }

  private Recursors.Reply awaitReply(
      List<Recursor> candidates, WireMessage query, Transport transport) {
    Recursors.Reply reply = recursors.lookUp(candidates, query, transport, timing);
    if (reply == null) {
      throw new UncheckedIOException(new IOException("no recursor has responded"));
    }
    return reply;
  }

  private static <T> CompletableFuture<T> failure(String reason) {
    return CompletableFuture.failedFuture(new IOException(reason));
  }
}
