package dev.verdigris.bench.accuracy;

import java.util.List;

/// One DNS query at each host.
///
/// @param nanos the value of `System.nanoTime` when they were sent
record Round(long nanos, List<Query> queries) {
  /// Sets of instances are bit sets.
  static final class Query {
    private final int usable;
    private final boolean expectsResponse;
    private volatile int returned;
    private volatile boolean hasResponse;

    /// @param expectsResponse false if a fault has stopped or paused the agent
    Query(int usable, boolean expectsResponse) {
      this.usable = usable;
      this.expectsResponse = expectsResponse;
    }

    void respond(int instances) {
      returned = instances;
      hasResponse = true;
    }

    boolean isCounted() {
      return hasResponse || expectsResponse;
    }

    boolean isRight() {
      return hasResponse && returned == usable;
    }

    int missing() {
      return Integer.bitCount(usable & ~returned);
    }

    int dead() {
      return Integer.bitCount(returned & ~usable);
    }
  }

  boolean isRight() {
    return queries.stream().allMatch(Query::isRight);
  }
}
