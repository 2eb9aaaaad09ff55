package dev.verdigris.discovery.dns;

import dev.verdigris.component.Component;
import dev.verdigris.net.FailureReason;
import dev.verdigris.node.status.NodeProblem;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Rcode;

/// The servers of `dns_recursors`, and the failover between them. Thread-safe.
final class Recursors implements AutoCloseable {
  /// Runs the tasks that wait for recursors.
  static final Executor THREADS = task -> Thread.ofVirtual().name("dns-lookup").start(task);

  private static final System.Logger LOG = Component.logger(Recursors.class);

  /// The shortest time between two log lines about failed lookups.
  private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);

  /// Consul's default `recursor_timeout`. With less, a public server that is listed second would deny
  /// the names that only a slow internal one knows.
  static final Duration STAGGER = Duration.ofSeconds(2);

  /// @param stagger how long a recursor may be silent before the next one gets the query too
  /// @param timeout ends the lookup
  record Timing(Duration stagger, Duration timeout) {}

  /// How an attempt has ended.
  sealed interface Outcome {
    Recursor recursor();
  }

  record Reply(Recursor recursor, WireMessage message) implements Outcome {}

  private record Failure(Recursor recursor, String reason) implements Outcome {}

  private final List<Recursor> all;
  private final AtomicLong nextLogNanos = new AtomicLong(System.nanoTime());

  Recursors(List<InetSocketAddress> addresses) {
    all = addresses.stream().distinct().map(Recursor::new).toList();
  }

  /// Returns the recursors in the configured order, with the suspected ones last. To stay with the one
  /// that answered last would lose the names that only the first one knows, after one slow response.
  List<Recursor> byPreference() {
    var preferred = new ArrayList<Recursor>();
    var suspected = new ArrayList<Recursor>();
    for (Recursor each : all) {
      (each.isSuspected() ? suspected : preferred).add(each);
    }
    preferred.addAll(suspected);
    return preferred;
  }

  /// Tries `candidates` in order, and blocks until one answers.
  ///
  /// @return the first response that is no error, or else the first error, or else null
  @Nullable Reply lookUp(
      List<Recursor> candidates, WireMessage query, Transport transport, Timing timing) {
    try (var lookup = new Lookup(candidates, query, transport, timing)) {
      return lookup.run();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return null;
    }
  }

  List<NodeProblem> problems() {
    return all.stream().flatMap(each -> Stream.ofNullable(each.problem())).toList();
  }

  /// Ends the probes. Lookups in progress continue.
  @Override
  public void close() {
    all.forEach(Recursor::close);
  }

  /// The attempts for one query, each on a virtual thread. Confined to the thread that runs it.
  private final class Lookup implements AutoCloseable {
    private final WireMessage query;
    private final Transport transport;
    private final Timing timing;
    private final long startNanos = System.nanoTime();
    private final Queue<Recursor> upcoming;
    private final Set<Recursor> notFailed;
    private final List<Thread> attempts = new ArrayList<>();
    private final BlockingQueue<Outcome> outcomes = new LinkedBlockingQueue<>();

    /// Why each recursor that was tried has not answered.
    private final Map<Recursor, String> reasons = new LinkedHashMap<>();

    Lookup(List<Recursor> candidates, WireMessage query, Transport transport, Timing timing) {
      this.upcoming = new ArrayDeque<>(candidates);
      this.notFailed = new HashSet<>(candidates);
      this.query = query;
      this.transport = transport;
      this.timing = timing;
    }

    @Nullable Reply run() throws InterruptedException {
      Reply firstError = null;
      while (!notFailed.isEmpty() && remainingNanos() > 0) {
        startNextAttempt();
        long waitNanos = Math.min(timing.stagger().toNanos(), remainingNanos());
        switch (outcomes.poll(waitNanos, TimeUnit.NANOSECONDS)) {
          case null -> reasons.keySet().forEach(each -> each.suspectIfSilentSince(startNanos));
          case Failure(var recursor, var reason) -> {
            recursor.suspectIfSilentSince(startNanos);
            exclude(recursor, reason);
          }
          case Reply reply -> {
            if (!reply.message().isError()) {
              return reply;
            }
            firstError = firstError == null ? reply : firstError;
            exclude(reply.recursor(), Rcode.string(reply.message().rcode()));
          }
        }
      }
      logFailure();
      return firstError;
    }

    @Override
    public void close() {
      attempts.forEach(Thread::interrupt);
    }

    private long remainingNanos() {
      return timing.timeout().toNanos() - (System.nanoTime() - startNanos);
    }

    private void startNextAttempt() {
      Recursor recursor = upcoming.poll();
      if (recursor == null) {
        return;
      }
      if (transport == Transport.UDP) {
        upcoming.add(recursor); // A datagram can be lost, and the client's retry joins this lookup.
      }
      reasons.put(recursor, "timed out");
      attempts.add(
          Thread.ofVirtual().name("dns-attempt").start(() -> outcomes.add(attempt(recursor))));
    }

    private Outcome attempt(Recursor recursor) {
      try {
        return new Reply(recursor, recursor.exchange(query, transport, timing.timeout()));
      } catch (IOException failure) {
        return new Failure(recursor, FailureReason.of(failure));
      }
    }

    private void exclude(Recursor recursor, String reason) {
      upcoming.remove(recursor);
      notFailed.remove(recursor);
      reasons.put(recursor, reason);
    }

    private void logFailure() {
      long now = System.nanoTime();
      long next = nextLogNanos.get();
      if (now - next >= 0 && nextLogNanos.compareAndSet(next, now + LOG_INTERVAL.toNanos())) {
        LOG.log(
            Level.WARNING,
            "no DNS recursor has resolved a name name={0} transport={1} recursors={2}",
            Objects.requireNonNull(query.question()).getName(),
            transport,
            reasons.entrySet().stream()
                .map(each -> each.getKey() + " (" + each.getValue() + ")")
                .toList());
      }
    }
  }
}
