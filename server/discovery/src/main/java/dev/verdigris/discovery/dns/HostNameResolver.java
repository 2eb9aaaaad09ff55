package dev.verdigris.discovery.dns;

import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;

/// Looks up the host names that this server's own records point to. A client cannot choose the
/// name, so the server is no open resolver. Only one thread may use it.
final class HostNameResolver {
  /// Leaves a second recursor time to respond, before a stub resolver gives up on the whole answer.
  private static final Duration TIMEOUT = Recursors.STAGGER.plusMillis(500);

  /// A result is reused for its TTL within these bounds, and a failure for the lower one.
  private static final long CACHE_SECONDS_MIN = 1;

  private static final long CACHE_SECONDS_MAX = 30;

  /// Beyond this many results, the least recently used one is evicted.
  private static final int CACHED_MAX = 4_096;

  /// The most callers that wait. Further ones get no addresses.
  private static final int WAITING_MAX = 512;

  private record Key(Name host, int type) {}

  private record Result(List<Rdata> addresses, long expiresAtNanos) {}

  private final Recursors recursors;
  private final SequencedMap<Key, CompletableFuture<Result>> cache =
      new LinkedHashMap<>(16, 0.75f, true);
  private final Semaphore waiting = new Semaphore(WAITING_MAX);

  HostNameResolver(Recursors recursors) {
    this.recursors = recursors;
  }

  /// Returns the addresses of a host, or none if the lookup fails. The future may complete on any
  /// thread.
  ///
  /// @param type A or AAAA
  CompletableFuture<List<Rdata>> addresses(Name host, int type) {
    var key = new Key(host, type);
    CompletableFuture<Result> result = cache.get(key);
    Result known = result == null ? null : result.getNow(null);
    if (known != null && known.expiresAtNanos() - System.nanoTime() > 0) {
      return CompletableFuture.completedFuture(known.addresses());
    }
    if (!waiting.tryAcquire()) {
      return CompletableFuture.completedFuture(List.of());
    }
    if (result == null || known != null) {
      result = query(key);
      cache.put(key, result);
      if (cache.size() > CACHED_MAX) {
        cache.pollFirstEntry();
      }
    }
    return result.thenApply(Result::addresses).whenComplete((_, _) -> waiting.release());
  }

  private CompletableFuture<Result> query(Key key) {
    return CompletableFuture.supplyAsync(() -> answers(key), Recursors.THREADS)
        .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .handle((answers, failure) -> result(failure == null ? answers : List.of(), key.type()));
  }

  /// Blocks. The query has no EDNS, which some recursors reject.
  private List<Record> answers(Key key) {
    Record question = Record.newRecord(key.host(), key.type(), DClass.IN);
    WireMessage query = WireMessage.of(Message.newQuery(question).toWire());
    List<Recursor> candidates = recursors.byPreference();
    var timing = new Recursors.Timing(Recursors.STAGGER, TIMEOUT);
    Recursors.Reply reply = recursors.lookUp(candidates, query, Transport.UDP, timing);
    if (reply != null && reply.message().hasFlag(Flags.TC)) {
      Recursors.Reply complete =
          recursors.lookUp(List.of(reply.recursor()), query, Transport.TCP, timing);
      reply = complete == null ? reply : complete;
    }
    try {
      return reply == null ? List.of() : reply.message().parse().getSection(Section.ANSWER);
    } catch (IOException _) {
      return List.of();
    }
  }

  private static Result result(List<Record> answers, int type) {
    long ttl = answers.stream().mapToLong(Record::getTTL).min().orElse(0);
    return new Result(
        answers.stream().filter(each -> each.getType() == type).map(Rdata::of).toList(),
        System.nanoTime()
            + TimeUnit.SECONDS.toNanos(Math.clamp(ttl, CACHE_SECONDS_MIN, CACHE_SECONDS_MAX)));
  }
}
