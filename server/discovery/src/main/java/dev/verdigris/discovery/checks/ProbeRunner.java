package dev.verdigris.discovery.checks;

import dev.verdigris.discovery.definition.Names;
import dev.verdigris.discovery.definition.Probe;
import dev.verdigris.discovery.model.ProbeResult;
import dev.verdigris.healthprotocol.ProbePlan.Outcome;
import dev.verdigris.net.EventLoops;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs probes at their intervals. The public methods are thread-safe.
public final class ProbeRunner implements AutoCloseable {
  /// The number of network probes in progress. Further ones wait, which lengthens their interval.
  static final int CONNECTIONS_MAX = 512;

  /// The same limit for scripts.
  static final int SCRIPTS_MAX = 32;

  /// Probes are started in steps of this length, so that many share one wake-up.
  private static final long TICK_NANOS = Duration.ofMillis(100).toNanos();

  private final EventLoopGroup group = EventLoops.create(1, "discovery-checks");
  private final EventLoop loop = group.next();
  private final Connector connector;
  private final Slots connections = new Slots(CONNECTIONS_MAX);
  private final Slots scripts = new Slots(SCRIPTS_MAX);
  private final Set<Task> tasks = new HashSet<>();

  /// @param authorities the CAs that HTTPS and TLS probes trust; empty for those of the host
  public ProbeRunner(List<X509Certificate> authorities) {
    connector = new Connector(loop, authorities);
  }

  /// Runs a probe now, and then repeatedly.
  ///
  /// @param onResult called on the event loop; must not block
  /// @return an action that stops the probe. A result may still arrive afterwards
  public Runnable start(Probe.Periodic probe, Consumer<ProbeResult> onResult) {
    var task = new Task(probe, onResult);
    connector.post(() -> {
      tasks.add(task);
      task.schedule(0);
    });
    return () -> connector.post(task::cancel);
  }

  /// Runs the check of another node once. The caller limits the number of these runs, so that they
  /// take no slot from this node's own checks.
  ///
  /// @param addresses the only addresses to connect to; not empty
  void runForPeer(Probe.Periodic probe, List<InetAddress> addresses, Consumer<Outcome> onResult) {
    connector.post(() -> {
      var attempt = Attempt.ofPeer(subject(probe), addresses, onResult);
      boolean isPlainTcp = probe instanceof Probe.Tcp tcp && tcp.tls() == null;
      begin(probe, isPlainTcp ? TcpProbe.RESPONSE_TIMEOUT : probe.schedule().timeout(), attempt);
    });
  }

  private void begin(Probe.Periodic probe, Duration timeout, Attempt attempt) {
    Future<?> timer =
        loop.schedule(() -> attempt.timeOut(timeout), timeout.toNanos(), TimeUnit.NANOSECONDS);
    attempt.whenDone(() -> timer.cancel(false));
    try {
      switch (probe) {
        case Probe.Http http -> HttpProbe.start(connector, http, attempt);
        case Probe.Grpc grpc -> GrpcProbe.start(connector, grpc, attempt);
        case Probe.Script script -> ScriptProbe.start(connector, script, attempt);
        case Probe.Tcp tcp -> TcpProbe.start(connector, tcp, attempt);
      }
    } catch (RuntimeException failure) {
      attempt.fail(failure);
    }
  }

  private static String subject(Probe.Periodic probe) {
    return switch (probe) {
      case Probe.Http http -> HttpProbe.subject(http);
      case Probe.Grpc grpc -> "gRPC check " + grpc.target();
      case Probe.Script script -> "script " + script.arguments().getFirst();
      case Probe.Tcp tcp -> "TCP connect " + Names.hostAndPort(tcp.host(), tcp.port());
    };
  }

  /// Admits a limited number of tasks, and queues the others. Each task is queued at most once.
  private final class Slots {
    private final Queue<Task> waiting = new ArrayDeque<>();
    private int free;

    Slots(int count) {
      free = count;
    }

    void acquire(Task task) {
      if (free > 0) {
        free--;
        task.run();
      } else {
        waiting.add(task);
      }
    }

    void release() {
      Task next = waiting.poll();
      if (next == null) {
        free++;
      } else {
        connector.post(next::run);
      }
    }
  }

  private final class Task {
    private final Probe.Periodic probe;
    private final Consumer<ProbeResult> onResult;
    private final Slots slots;
    private @Nullable Future<?> timer;
    private @Nullable Attempt attempt;
    private boolean hasRun;
    private boolean isCancelled;

    Task(Probe.Periodic probe, Consumer<ProbeResult> onResult) {
      this.probe = probe;
      this.onResult = onResult;
      this.slots = probe instanceof Probe.Script ? scripts : connections;
    }

    void schedule(long delayNanos) {
      long early = Math.floorMod(System.nanoTime() + delayNanos, TICK_NANOS);
      timer =
          loop.schedule(
              () -> slots.acquire(this), Math.max(0, delayNanos - early), TimeUnit.NANOSECONDS);
    }

    void run() {
      if (isCancelled) {
        slots.release();
        return;
      }
      var current = new Attempt(subject(probe), this::finish);
      attempt = current;
      begin(probe, probe.schedule().timeout(), current);
    }

    private void finish(ProbeResult result) {
      attempt = null;
      slots.release();
      if (!isCancelled) {
        onResult.accept(result);
        // One shortened interval spreads checks that started together over the whole interval.
        long interval = probe.schedule().interval().toNanos();
        schedule(hasRun ? interval : ThreadLocalRandom.current().nextLong(interval / 4, interval));
        hasRun = true;
      }
    }

    void cancel() {
      isCancelled = true;
      tasks.remove(this);
      cancelTimer();
      if (attempt != null) {
        attempt.fail("cancelled");
      }
    }

    private void cancelTimer() {
      if (timer != null) {
        timer.cancel(false);
      }
    }
  }

  /// Stops all probes, and kills the scripts that are running.
  @Override
  public void close() {
    var _ = loop.submit(() -> List.copyOf(tasks).forEach(Task::cancel)).awaitUninterruptibly();
    var _ = group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
  }
}
