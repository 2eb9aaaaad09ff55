package dev.verdigris.cli.service;

import dev.verdigris.component.sockets.SocketStore;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Sends status notifications to systemd when the process runs in a unit of `Type=notify`. Without
/// a service manager, its methods do nothing.
public final class ServiceManager {
  private static final System.Logger LOG = System.getLogger(ServiceManager.class.getName());

  /// The maximum interval between status updates.
  private static final Duration STATUS_INTERVAL = Duration.ofSeconds(10);

  /// The number of keep-alive notifications per watchdog timeout.
  private static final int PINGS_PER_TIMEOUT = 4;

  /// How long clients wait at a kept socket that the node does not serve. The property is for tests
  /// on slow machines.
  private static final Duration SOCKET_HOLD_MAX =
      Duration.ofSeconds(Math.max(1, Long.getLong("verdigris.socket-hold-seconds", 20)));

  private final RuntimeMarkers markers;
  private final @Nullable String socket;
  private final @Nullable Duration watchdog;
  private final SocketStore sockets;
  private volatile boolean closing;

  /// A liveness check that runs periodically.
  @FunctionalInterface
  public interface Check {
    /// Blocks until every component that the service depends on has responded.
    ///
    /// @return a human-readable status line
    String statusLine() throws InterruptedException;
  }

  private ServiceManager(
      @Nullable String socket, @Nullable Duration watchdog, Map<String, String> environment) {
    this.socket = socket;
    this.watchdog = watchdog;
    this.markers = RuntimeMarkers.in(environment.get("RUNTIME_DIRECTORY"));
    if (socket == null) {
      this.sockets = SocketStore.NONE;
    } else {
      var store = new DescriptorStore(environment, this::send, markers);
      store.limitHoldTo(SOCKET_HOLD_MAX);
      this.sockets = store;
    }
  }

  /// @param environment the environment, in which systemd sets `NOTIFY_SOCKET`, `WATCHDOG_USEC`,
  ///     `WATCHDOG_PID`, `LISTEN_PID`, `LISTEN_FDNAMES` and `RUNTIME_DIRECTORY`
  public static ServiceManager fromEnvironment(Map<String, String> environment) {
    String socket = environment.get("NOTIFY_SOCKET");
    if (socket == null || !socket.startsWith("/") && !socket.startsWith("@")) {
      return new ServiceManager(null, null, environment);
    }
    String process = environment.get("WATCHDOG_PID");
    boolean isForThisProcess =
        process == null || process.equals(String.valueOf(ProcessHandle.current().pid()));
    return new ServiceManager(
        socket, isForThisProcess ? micros(environment.get("WATCHDOG_USEC")) : null, environment);
  }

  private static @Nullable Duration micros(@Nullable String number) {
    try {
      long micros = number == null ? 0 : Long.parseLong(number);
      return micros > 0 ? Duration.ofNanos(Math.multiplyExact(micros, 1_000L)) : null;
    } catch (NumberFormatException | ArithmeticException _) {
      return null;
    }
  }

  /// Returns the store in which the service manager keeps listening sockets during a restart.
  public SocketStore sockets() {
    return sockets;
  }

  /// Reports the current startup activity.
  public void notifyStarting(String status) {
    send("STATUS=" + status);
  }

  /// Reports that the service is ready and starts the periodic check. Each completed [Check] sends
  /// a keep-alive. If a check hangs, systemd's watchdog kills and restarts the process.
  public void notifyReady(Check check) {
    if (socket == null) {
      return;
    }
    markers.create(RuntimeMarkers.STARTED);
    send("READY=1");
    // A host with one CPU runs one virtual thread at a time, and does not preempt it.
    Thread.ofPlatform().daemon().name("service-manager").start(() -> runChecks(check));
  }

  private void runChecks(Check check) {
    Duration interval =
        watchdog == null
            ? STATUS_INTERVAL
            : min(STATUS_INTERVAL, watchdog.dividedBy(PINGS_PER_TIMEOUT));
    try {
      for (String status = check.statusLine(); !closing; status = check.statusLine()) {
        send("WATCHDOG=1\nSTATUS=" + status);
        Thread.sleep(interval);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private static Duration min(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }

  /// Reports that the process is stopping, and why.
  public void notifyStopping(String status) {
    closing = true;
    send("STOPPING=1\nSTATUS=" + status);
  }

  private void send(String message) {
    send(message, HostCalls.NONE);
  }

  private void send(String message, int descriptor) {
    if (socket != null && !HostCalls.sendDatagram(socket, message, descriptor)) {
      LOG.log(
          Level.WARNING,
          "failed to notify systemd socket={0} message={1}",
          socket,
          message.replace('\n', ' '));
    }
  }
}
