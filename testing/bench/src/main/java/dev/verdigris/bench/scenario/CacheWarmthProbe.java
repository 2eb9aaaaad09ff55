package dev.verdigris.bench.scenario;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// What a machine takes from a thread that has slept: the processor's caches, which by then hold
/// what others left in them. A row that comes alone wakes some ten threads on three nodes, and on a
/// virtual machine with busy neighbours most of their time is this.
public final class CacheWarmthProbe {
  private static final int LINE_INTS = 16;
  private static final int LINES = 1024;
  private static final int ROUNDS = 500;
  private static final long SLEEP_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  private CacheWarmthProbe() {}

  /// Takes a good second. To be measured before anything else runs.
  public static List<Figure> figures() {
    int[] ring = ring();
    double awake = medianMicros(ring, 0);
    double slept = medianMicros(ring, SLEEP_NANOS);
    return List.of(
        Figure.of("this machine: to read 64 KiB again at once", awake, "us"),
        Figure.of("this machine: the same after a sleep of 2 ms", slept, "us"));
  }

  /// Every line of 64 bytes names the next, in an order that no processor foresees.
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
