package dev.verdigris.bench.receiver;

import dev.verdigris.client.LiveEvent;
import dev.verdigris.client.Statement;
import dev.verdigris.client.Subscription;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/// The live queries of a load. Each follows its own part of the changing table.
final class LiveQueries implements AutoCloseable {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

  private final List<Subscription> subscriptions = new ArrayList<>();
  private final LongAdder events = new LongAdder();

  /// Returns when all queries have their first results.
  LiveQueries(Testbed testbed, Load load) throws IOException, InterruptedException {
    String query = "SELECT * FROM discovery_checks WHERE changed_at";
    if (load.rows() > 0) {
      query = testbed.rowsQuery();
    } else if (load.registrations() > 0) {
      query = "SELECT * FROM discovery_services WHERE coalesce(port, 0)";
    }
    var started = new CountDownLatch(load.queries());
    for (int part = 0; part < load.queries(); part++) {
      Subscription subscription =
          testbed.client().subscribe(Statement.of(query + " % " + load.queries() + " = " + part));
      subscriptions.add(subscription);
      Thread.ofPlatform().daemon().start(() -> follow(subscription, started));
    }
    if (!started.await(START_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
      throw new IOException("the live queries did not start: " + query);
    }
  }

  private void follow(Subscription subscription, CountDownLatch started) {
    for (LiveEvent event : subscription) {
      if (event instanceof LiveEvent.Complete) {
        started.countDown();
      } else if (event instanceof LiveEvent.Change) {
        events.increment();
      }
    }
  }

  long events() {
    return events.sum();
  }

  @Override
  public void close() {
    subscriptions.forEach(Subscription::close);
  }
}
