package dev.verdigris.bench.live;

import dev.verdigris.bench.engine.Cpu;
import dev.verdigris.bench.scenario.Figure;
import dev.verdigris.bench.scenario.Latencies;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/// Writes at a steady pace to orders that are followed, and says how soon that was heard.
///
/// @param customers those from 0 on have their orders written
/// @param orders of one customer that a transaction writes
record Writing(int perSecond, int transactions, int customers, int orders) {
  /// As many transactions come before and do not count. With a quarter of that, Java's compiler
  /// took up to a fifth of a processor while it was measured: it waits until something has been
  /// done some ten thousand times, and most is done once per transaction.
  ///
  /// Ends the audience.
  ///
  /// @param p50Max goal in milliseconds, or null
  List<Figure> run(
      OrdersFixture market, SubscriberThread audience, @Nullable Double p50Max, double p99Max) {
    int warmUp = transactions;
    var versions = new long[warmUp + transactions + 1];
    var random = new Random(1);
    Pace.keep(perSecond, warmUp, number -> versions[number] = write(market, random, number));
    System.gc(); // else what filling the tables left behind is collected while it is measured
    var hiccups = new Hiccups();
    var seconds = new double[1];
    long cpu;
    try (hiccups) {
      cpu =
          Cpu.nanosOfAllThreads(
              () -> {
                seconds[0] =
                    Pace.keep(
                        perSecond,
                        transactions,
                        number ->
                            versions[warmUp + number] = write(market, random, warmUp + number));
                market.live().awaitTold();
              });
    }
    var durable = new long[versions.length];
    for (int i = warmUp + 1; i < durable.length; i++) {
      durable[i] = market.committedNanos(versions[i]);
    }
    var heard = new Latencies(audience.nanosUntilHeard(durable));
    var figures = new ArrayList<>(heard.figures("commit to event", p50Max, p99Max));
    figures.add(Figure.of("a thread wakes too late by, p99", hiccups.late().millis(0.99), "ms"));
    figures.add(Figure.of("events per second", heard.count() / seconds[0], "/s"));
    figures.add(Figure.of("transactions per second", transactions / seconds[0], "/s"));
    figures.add(Figure.of("CPU per transaction, all threads", cpu / 1e3 / transactions, "us"));
    return figures;
  }

  private long write(OrdersFixture market, Random random, int number) {
    return market.stamp(random.nextInt(customers), orders, number);
  }
}
