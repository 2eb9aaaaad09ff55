package dev.verdigris.bench.live;

import dev.verdigris.bench.harness.Cpu;
import dev.verdigris.bench.harness.Latencies;
import dev.verdigris.bench.harness.Measurement;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/// Updates subscribed orders at a fixed rate and measures the event latency.
///
/// @param customers the number of customers, starting at ID 0, whose orders are updated
/// @param orders the number of one customer's orders that each transaction updates
record OrderWriteLoad(int perSecond, int transactions, int customers, int orders) {
  /// Runs the load and stops the subscriber thread.
  ///
  /// An equal number of unmeasured transactions runs first. The JIT compiles code after about
  /// 10,000 executions, and most of this code runs once per transaction. With a warm-up of only 25
  /// %, compilation uses up to 20 % of a core during the measurement.
  ///
  /// @param p50Max the goal in milliseconds, or null
  List<Measurement> run(
      OrdersFixture fixture, SubscriberThread subscriber, @Nullable Double p50Max, double p99Max) {
    int warmUp = transactions;
    var versions = new long[warmUp + transactions + 1];
    var random = new Random(1);
    FixedRate.run(perSecond, warmUp, number -> versions[number] = write(fixture, random, number));
    System.gc(); // keeps garbage from loading the tables out of the measurement
    var seconds = new double[1];
    long cpu =
        Cpu.nanosOfAllThreads(
            () -> {
              seconds[0] =
                  FixedRate.run(
                      perSecond,
                      transactions,
                      number ->
                          versions[warmUp + number] = write(fixture, random, warmUp + number));
              fixture.live().awaitPublished();
            });
    var durable = new long[versions.length];
    for (int i = warmUp + 1; i < durable.length; i++) {
      durable[i] = fixture.committedNanos(versions[i]);
    }
    var received = new Latencies(subscriber.eventLatencyNanos(durable));
    var measurements = new ArrayList<>(received.measurements("commit to event", p50Max, p99Max));
    measurements.add(Measurement.of("events per second", received.count() / seconds[0], "/s"));
    measurements.add(Measurement.of("transactions per second", transactions / seconds[0], "/s"));
    measurements.add(
        Measurement.of("CPU per transaction, all threads", cpu / 1e3 / transactions, "us"));
    return measurements;
  }

  private long write(OrdersFixture fixture, Random random, int number) {
    return fixture.stamp(random.nextInt(customers), orders, number);
  }
}
