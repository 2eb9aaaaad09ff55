package dev.verdigris.http;

import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.memory.MemoryUse;
import java.time.Duration;

/// The resource limits and timeouts of the HTTP server. `docs/reference/http.md` describes what a
/// client observes at each limit.
public record HttpLimits(
    Connections connections, Requests requests, Results results, Streams streams) {
  public static final HttpLimits DEFAULT =
      new HttpLimits(Connections.DEFAULT, Requests.DEFAULT, Results.DEFAULT, Streams.DEFAULT);

  /// Connection limits.
  ///
  /// @param openMax the maximum number of open connections; further ones are closed immediately.
  ///     Each costs a file descriptor and a few kilobytes
  /// @param idleTimeout how long a connection may stay open without a request
  /// @param shutdownGrace how long an idle connection stays open during shutdown. A request may
  ///     already be in transit, and its client could not tell whether it was executed
  /// @param drainTimeout how long active requests may take to finish after the grace period
  public record Connections(
      int openMax, Duration idleTimeout, Duration shutdownGrace, Duration drainTimeout) {
    public static final Connections DEFAULT =
        new Connections(
            25_000, Duration.ofMinutes(5), Duration.ofMillis(100), Duration.ofSeconds(20));

    /// Uses the default shutdown grace period.
    public Connections(int openMax, Duration idleTimeout, Duration drainTimeout) {
      this(openMax, idleTimeout, DEFAULT.shutdownGrace, drainTimeout);
    }

    public Connections {
      Require.positive(openMax);
      Require.positive(idleTimeout);
    }
  }

  /// Request limits.
  ///
  /// @param perRouteMax the maximum number of concurrent requests per route, counted until their
  ///     responses start
  /// @param bytesMax the size limit of one request: its body length plus
  ///     `RequestMemory.BYTES_PER_VALUE` for each value
  /// @param memoryBytes the heap budget for all active requests and unsent responses, as
  ///     `RequestMemory` counts it. A single request that exceeds its part of the budget is also
  ///     rejected
  /// @param memoryWaitMax how long a request may wait for other requests to release memory
  /// @param stallTimeout how long a client may pause while sending a body
  public record Requests(
      int perRouteMax,
      long bytesMax,
      long memoryBytes,
      Duration memoryWaitMax,
      Duration stallTimeout) {
    /// The default limits, with the memory budget that the plan gives to requests.
    public static final Requests DEFAULT =
        new Requests(
            128,
            256L << 20,
            MemoryPlan.PROCESS.limitBytes(MemoryUse.REQUESTS),
            Duration.ofSeconds(10),
            Duration.ofSeconds(30));

    public Requests {
      Require.positive(perRouteMax);
      Require.positive(bytesMax);
      Require.positive(memoryBytes);
      Require.positive(memoryWaitMax);
      Require.positive(stallTimeout);
    }
  }

  /// Query result limits.
  ///
  /// A result is buffered in memory while the client keeps up and spills to a file when it does
  /// not, so that a slow client does not occupy a read connection.
  ///
  /// @param streamsMax the maximum number of results being sent at once
  /// @param spillBytesMax the spill file limit of one result; at the limit, the reader waits for
  ///     the client
  /// @param totalSpillBytesMax the spill file limit of all results together
  /// @param readerWaitMax the total time that a reader may wait for its client before the result is
  ///     aborted
  /// @param stallTimeout how long a client may read nothing before it is disconnected
  public record Results(
      int streamsMax,
      long spillBytesMax,
      long totalSpillBytesMax,
      Duration readerWaitMax,
      Duration stallTimeout) {
    public static final Results DEFAULT =
        new Results(512, 1L << 30, 4L << 30, Duration.ofSeconds(10), Duration.ofSeconds(30));

    public Results {
      Require.positive(streamsMax);
      Require.positive(spillBytesMax);
      Require.positive(totalSpillBytesMax);
      Require.positive(stallTimeout);
    }
  }

  /// Limits of unbounded streams: subscriptions and table updates.
  ///
  /// @param openMax the maximum number of open streams. An idle stream costs a few kilobytes
  /// @param stallTimeout how long a client may read nothing while events are pending before it is
  ///     disconnected. It can resume afterwards
  /// @param heartbeatMax the longest heartbeat interval that a client can request
  public record Streams(int openMax, Duration stallTimeout, Duration heartbeatMax) {
    public static final Streams DEFAULT =
        new Streams(20_000, Duration.ofMinutes(5), Duration.ofHours(1));

    public Streams {
      Require.positive(openMax);
      Require.positive(stallTimeout);
      Require.positive(heartbeatMax);
    }
  }

  /// A separate class, because the default limits are created before [HttpLimits] is fully
  /// initialized.
  private static final class Require {
    static void positive(long limit) {
      if (limit < 1) {
        throw new IllegalArgumentException("limit must be at least 1, but is " + limit);
      }
    }

    static void positive(Duration limit) {
      if (!limit.isPositive()) {
        throw new IllegalArgumentException("timeout must be positive, but is " + limit);
      }
    }
  }
}
