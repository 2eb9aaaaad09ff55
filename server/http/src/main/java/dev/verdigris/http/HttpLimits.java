package dev.verdigris.http;

import java.time.Duration;

/// How much the HTTP server holds, and how long it waits. `docs/http.md` says what a client sees at
/// each limit.
public record HttpLimits(
    Connections connections, Requests requests, Results results, Streams streams) {
  public static final HttpLimits DEFAULT =
      new HttpLimits(Connections.DEFAULT, Requests.DEFAULT, Results.DEFAULT, Streams.DEFAULT);

  /// Of connections.
  ///
  /// @param openMax at the limit a new connection is closed at once. Costs a file descriptor and
  ///     some kilobytes each
  /// @param idleTimeout how long a connection may be open without a request
  /// @param farewell how long a connection without a request stays open when the server closes:
  ///     the next request may be on its way, and nobody could say what became of it
  /// @param drainTimeout how long requests under way may take to end after that
  public record Connections(
      int openMax, Duration idleTimeout, Duration farewell, Duration drainTimeout) {
    public static final Connections DEFAULT =
        new Connections(
            25_000, Duration.ofMinutes(5), Duration.ofMillis(100), Duration.ofSeconds(20));

    /// With the usual farewell.
    public Connections(int openMax, Duration idleTimeout, Duration drainTimeout) {
      this(openMax, idleTimeout, DEFAULT.farewell, drainTimeout);
    }

    public Connections {
      Require.positive(openMax);
      Require.positive(idleTimeout);
    }
  }

  /// Of requests.
  ///
  /// @param perRouteMax requests of one route that may be under way until their answer begins
  /// @param bytesMax the length of one body and, for each value in it,
  ///     [RequestMemory#BYTES_PER_VALUE]
  /// @param memoryBytes what all requests under way and answers that wait for clients may take of
  ///     the heap, as [RequestMemory] counts it. A request that needs more than there is for one
  ///     is refused too
  /// @param memoryWaitMax how long a request may wait until others give memory back
  /// @param stallTimeout how long a body may pause
  public record Requests(
      int perRouteMax,
      long bytesMax,
      long memoryBytes,
      Duration memoryWaitMax,
      Duration stallTimeout) {
    /// With half of the heap of this process.
    public static final Requests DEFAULT =
        new Requests(
            128,
            256L << 20,
            Runtime.getRuntime().maxMemory() / 2,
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

  /// Of answers.
  ///
  /// A result goes from the database to the client through memory while the client keeps up, and
  /// through a file when it does not, so that a slow client does not occupy a reader.
  ///
  /// @param streamsMax results that may be on their way to clients at once
  /// @param spillBytesMax of one result in a file. Then its reader waits for the client
  /// @param spillBytesInAllMax of all results in files
  /// @param readerWaitMax how long, in all, the reader of one result waits for its client before
  ///     the result is cut off
  /// @param stallTimeout how long a client may take nothing of an answer before it is cut off
  public record Results(
      int streamsMax,
      long spillBytesMax,
      long spillBytesInAllMax,
      Duration readerWaitMax,
      Duration stallTimeout) {
    public static final Results DEFAULT =
        new Results(512, 1L << 30, 4L << 30, Duration.ofSeconds(10), Duration.ofSeconds(30));

    public Results {
      Require.positive(streamsMax);
      Require.positive(spillBytesMax);
      Require.positive(spillBytesInAllMax);
      Require.positive(stallTimeout);
    }
  }

  /// Of streams that have no end: subscriptions and updates of tables.
  ///
  /// @param openMax at once. Costs a few kilobytes each while nothing happens
  /// @param stallTimeout how long a client may take nothing while events wait for it, before it
  ///     is cut off. It can come back for them
  /// @param heartbeatMax the longest time between heartbeats that a client can ask for
  public record Streams(int openMax, Duration stallTimeout, Duration heartbeatMax) {
    public static final Streams DEFAULT =
        new Streams(20_000, Duration.ofMinutes(5), Duration.ofHours(1));

    public Streams {
      Require.positive(openMax);
      Require.positive(stallTimeout);
      Require.positive(heartbeatMax);
    }
  }

  /// In a class of its own, since the limits are made while [HttpLimits] itself is not ready.
  private static final class Require {
    static void positive(long limit) {
      if (limit < 1) {
        throw new IllegalArgumentException("a limit below 1: " + limit);
      }
    }

    static void positive(Duration limit) {
      if (!limit.isPositive()) {
        throw new IllegalArgumentException("a time limit of " + limit);
      }
    }
  }
}
