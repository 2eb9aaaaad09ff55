package dev.verdigris.discovery.dns;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.ExtendedFlags;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Resolver;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;

/// Sends queries for other domains to the recursors, each with a new ID and from a new port. It has no
/// cache. Thread-safe.
///
/// Equal questions share one lookup. That also ends a forwarding loop: a query that returns to this
/// server waits for the lookup that has sent it.
final class Forwarder {
  /// The size of a response that avoids IP fragmentation. A larger one is fetched over TCP.
  private static final int UDP_BYTES_MAX = 1_232;

  /// @param lookupsMax the most different questions in progress
  /// @param waitingMax the most queries that wait for them
  /// @param stagger how long a recursor may be silent before the next one gets the query too
  /// @param timeout ends a lookup
  record Limits(int lookupsMax, int waitingMax, Duration stagger, Duration timeout) {
    /// Stub resolvers give up after 5 seconds.
    static final Limits DEFAULT =
        new Limits(256, 1_024, Duration.ofSeconds(1), Duration.ofSeconds(4));
  }

  private record Question(Record asked, boolean wantsDnssec, boolean disablesChecking) {}

  private final List<Resolver> recursors = new ArrayList<>();
  private final List<Network> networks;
  private final Limits limits;
  private final Map<Question, CompletableFuture<Message>> lookups = new ConcurrentHashMap<>();
  private final Semaphore waiting;

  Forwarder(DnsConfig config, Limits limits) {
    for (InetSocketAddress each : config.recursors()) {
      recursors.add(new SimpleResolver(each));
      recursors.getLast().setTimeout(limits.timeout());
    }
    this.networks = config.forwardNetworks();
    this.limits = limits;
    this.waiting = new Semaphore(limits.waitingMax());
  }

  boolean serves(InetAddress client) {
    return client.isLoopbackAddress() || networks.stream().anyMatch(each -> each.contains(client));
  }

  /// Returns the response for the client, without an OPT record. The future fails at a limit, and if no
  /// recursor returns NOERROR or NXDOMAIN in time.
  CompletableFuture<Message> forward(Header header, Record asked, @Nullable OPTRecord edns) {
    var question =
        new Question(
            asked,
            edns != null && (edns.getFlags() & ExtendedFlags.DO) != 0,
            header.getFlag(Flags.CD));
    if ((lookups.size() >= limits.lookupsMax() && !lookups.containsKey(question))
        || !waiting.tryAcquire()) {
      return CompletableFuture.failedFuture(new IOException("too many queries are in progress"));
    }
    var created = new CompletableFuture<Message>();
    CompletableFuture<Message> lookup = lookups.putIfAbsent(question, created);
    if (lookup == null) {
      lookup = created;
      var _ = created.orTimeout(limits.timeout().toMillis(), TimeUnit.MILLISECONDS);
      send(question, 0, created, new AtomicInteger());
    }
    return lookup
        .whenComplete(
            (_, _) -> {
              lookups.remove(question, created);
              waiting.release();
            })
        .thenApply(response -> copyFor(header, asked, response));
  }

  private void send(
      Question question, int position, CompletableFuture<Message> lookup, AtomicInteger failures) {
    if (position == recursors.size() || lookup.isDone()) {
      return;
    }
    Message query = Message.newQuery(question.asked());
    query.addRecord(
        new OPTRecord(UDP_BYTES_MAX, 0, 0, question.wantsDnssec() ? ExtendedFlags.DO : 0),
        Section.ADDITIONAL);
    if (question.disablesChecking()) {
      query.getHeader().setFlag(Flags.CD);
    }
    var _ =
        recursors
            .get(position)
            .sendAsync(query)
            .handle(
                (response, failure) -> {
                  if (failure == null
                      && (response.getRcode() == Rcode.NOERROR
                          || response.getRcode() == Rcode.NXDOMAIN)) {
                    return lookup.complete(response);
                  }
                  return failures.incrementAndGet() == recursors.size()
                      && lookup.completeExceptionally(new IOException("all recursors have failed"));
                })
            .toCompletableFuture()
            .copy() // A timeout of the original would skip its handler.
            .completeOnTimeout(false, limits.stagger().toMillis(), TimeUnit.MILLISECONDS)
            .thenRun(() -> send(question, position + 1, lookup, failures));
  }

  private static Message copyFor(Header request, Record asked, Message response) {
    var copy = new Message(request.getID());
    Header header = copy.getHeader();
    header.setRcode(response.getRcode());
    List.of(Flags.QR, Flags.RD, Flags.RA).forEach(header::setFlag);
    Stream.of(Flags.AD, Flags.CD, Flags.TC)
        .filter(response.getHeader()::getFlag)
        .forEach(header::setFlag);
    copy.addRecord(asked, Section.QUESTION);
    for (int section = Section.ANSWER; section <= Section.ADDITIONAL; section++) {
      for (Record each : response.getSection(section)) {
        if (!(each instanceof OPTRecord)) {
          copy.addRecord(each, section);
        }
      }
    }
    return copy;
  }
}
