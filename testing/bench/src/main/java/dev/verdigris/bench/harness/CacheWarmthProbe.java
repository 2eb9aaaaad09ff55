package dev.verdigris.bench.harness;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Measures the cost of cold CPU caches after a thread has slept. Replicating a single row wakes
/// about ten threads on three nodes, and on a virtual machine with noisy neighbors most of their
/// time goes to cache misses.
public final class CacheWarmthProbe {
  private static final int LINE_INTS = 16;
  private static final int LINES = 1024;
  private static final int ROUNDS = 500;
  private static final long SLEEP_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  private CacheWarmthProbe() {}

  /// Runs the probe, which takes just over a second. Call it before starting any other work.
  public static List<Measurement> measurements() {
    int[] ring = ring();
    double awake = medianMicros(ring, 0);
    double slept = medianMicros(ring, SLEEP_NANOS);
    return List.of(
        Measurement.of("this machine: reread 64 KiB immediately", awake, "us"),
        Measurement.of("this machine: reread 64 KiB after a 2 ms sleep", slept, "us"));
  }

  /// Builds a ring in which each 64-byte cache line points to the next, in a random order that
  /// defeats prefetching.
  private static int[] ring() {
    var order = new ArrayList<Integer>();
    for (int line = 0; line < LINES; line++) {
      order.add(line * LINE_INTS);
    }
    Collections.shuffle(order, new Random(1));
    var ring = new int[LINES * LINE_INTS];
    for (int i = 0; i < LINES; i++) {
      ring[order.get(i)] = order.get((i + 1) % LINES);
    }
    return ring;
  }

  private static double medianMicros(int[] ring, long sleepNanos) {
    var nanos = new long[ROUNDS];
    int at = 0;
    for (int round = 0; round < ROUNDS; round++) {
      if (sleepNanos > 0) {
        LockSupport.parkNanos(sleepNanos);
      }
      long begin = System.nanoTime();
      for (int i = 0; i < LINES; i++) {
        at = ring[at];
      }
      nanos[round] = System.nanoTime() - begin;
    }
    if (at != 0) {
      throw new IllegalStateException("the ring is not closed");
    }
    Arrays.sort(nanos);
    return nanos[ROUNDS / 2] / 1e3;
  }
}
