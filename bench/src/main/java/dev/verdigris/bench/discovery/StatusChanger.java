package dev.verdigris.bench.discovery;

import dev.verdigris.bench.harness.Agent;
import dev.verdigris.bench.harness.Cluster;
import dev.verdigris.bench.harness.HttpConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// Reports a check's new status at one agent, and measures the time until a blocking query at
/// another returns it. For Consul, the owner is a follower and the watcher uses the leader.
final class StatusChanger implements AutoCloseable {
  static final Service SERVICE = new Service("changing", 0, 1);

  private final Agent watcher;
  private final HttpConnection watch;
  private final HttpConnection report;
  private boolean isPassing = true;

  /// Registers [#SERVICE], and opens a connection to each of the two agents.
  StatusChanger(Cluster cluster) throws IOException, InterruptedException {
    List<Agent> agents = cluster.leaderFirst();
    watcher = agents.get(0);
    agents.get(1).register(SERVICE.definition(0));
    SERVICE.awaitListedBy(watcher);
    report = new HttpConnection(agents.get(1).http());
    watch = new HttpConnection(watcher.http());
    watch.call("GET", SERVICE.healthPath(), "");
  }

  Agent watcher() {
    return watcher;
  }

  /// Flips the status and returns the nanoseconds until the watcher has it.
  ///
  /// @param pause the time between the blocking query and the report
  long change(Duration pause) throws IOException, InterruptedException {
    isPassing = !isPassing;
    byte[] request = SERVICE.statusRequest(0, isPassing);
    block();
    Thread.sleep(pause);
    long start = System.nanoTime();
    report.send(request);
    while (true) {
      watch.receive();
      long nanos = System.nanoTime() - start;
      if (SERVICE.isListedIn(watch.text()) == isPassing) {
        report.receive();
        return nanos;
      }
      block(); // A blocking query may return without a change.
    }
  }

  private void block() throws IOException {
    watch.send(HttpConnection.request("GET", SERVICE.healthPath() + "&index=" + watch.index(), ""));
  }

  @Override
  public void close() throws IOException {
    watch.close();
    report.close();
  }
}
