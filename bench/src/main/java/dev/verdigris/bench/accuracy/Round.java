package dev.verdigris.bench.accuracy;

import java.util.List;

/// One DNS query at each asking host.
///
/// @param nanos the value of `System.nanoTime` when they were sent
record Round(long nanos, List<Query> queries) {
  /// Sets of instances are bit sets.
  static final class Query {
    private final long usable;
    private final boolean isCounted;
    private volatile long returned;
    private volatile boolean hasResponse;

    /// @param isCounted false if the whole host is dead or hangs
    Query(long usable, boolean isCounted) {
      this.usable = usable;
      this.isCounted = isCounted;
    }

    void respond(long instances) {
      returned = instances;
      hasResponse = true;
    }

    boolean isCounted() {
      return isCounted;
    }

    boolean isRight() {
      return hasResponse && returned == usable;
    }

    int missing() {
      return Long.bitCount(usable & ~returned);
    }

    int dead() {
      return Long.bitCount(returned & ~usable);
    }
  }

  boolean isRight() {
    return queries.stream().allMatch(Query::isRight);
  }
}
