package dev.verdigris.bench.accuracy;

import dev.verdigris.bench.discovery.DnsConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.function.ToLongFunction;

/// Queries the DNS server of each asking host at a fixed interval, without waiting for earlier
/// responses, and records each response together with the right answer.
final class Sampler {
  static final Duration INTERVAL = Duration.ofMillis(100);

  /// A later response counts as none.
  static final Duration TIMEOUT = Duration.ofSeconds(1);

  private static final int DNS_PORT = 8600;

  /// The message ID of a query is the index of its round, so sampling ends after 109 minutes.
  private static final int ROUNDS_MAX = 1 << 16;

  private final ToLongFunction<Host> usableFrom;
  private final List<DnsConnection> connections = new ArrayList<>();
  private final List<Round> rounds = new CopyOnWriteArrayList<>();
  private volatile boolean isStopped;

  /// @param usableFrom returns the instances that a host can use now, with bit `n` for host `n`
  Sampler(ToLongFunction<Host> usableFrom) {
    this.usableFrom = usableFrom;
  }

  /// Starts threads that run until [#stop].
  ///
  /// @param query returns the query with a message ID
  void start(List<Host> hosts, IntFunction<byte[]> query) throws IOException, InterruptedException {
    for (Host host : hosts) {
      int index = connections.size();
      DnsConnection connection = host.namespace.call(() -> new DnsConnection(DNS_PORT));
      connections.add(connection);
      Thread.ofPlatform().daemon().start(() -> receive(index, connection));
    }
    Thread.ofPlatform().daemon().start(() -> send(hosts, query));
  }

  void stop() {
    isStopped = true;
  }

  /// Returns the rounds that started between two values of `System.nanoTime`.
  List<Round> between(long from, long to) {
    return rounds.stream().filter(round -> round.nanos() >= from && round.nanos() < to).toList();
  }

  private void send(List<Host> hosts, IntFunction<byte[]> query) {
    for (int id = 0; id < ROUNDS_MAX && !isStopped; id++) {
      List<Round.Query> queries =
          hosts.stream()
              .map(host -> new Round.Query(usableFrom.applyAsLong(host), host.isRunning()))
              .toList();
      rounds.add(new Round(System.nanoTime(), queries));
      for (DnsConnection connection : connections) {
        try {
          connection.send(query.apply(id));
        } catch (IOException _) {
          // The port is closed, so the query stays without a response.
        }
      }
      LockSupport.parkNanos(INTERVAL.toNanos());
    }
  }

  private void receive(int index, DnsConnection connection) {
    while (!isStopped) {
      try {
        Round round = rounds.get(connection.receive());
        long returned = 0;
        for (int address : connection.addresses()) {
          returned |= 1L << (address & 0xff);
        }
        if (System.nanoTime() - round.nanos() <= TIMEOUT.toNanos()) {
          round.queries().get(index).respond(returned);
        }
      } catch (IOException _) {
        // The port is closed, or the agent is silent.
      }
    }
  }
}
