package dev.verdigris.cli.service;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Who started this process and wants to hear how it is: systemd, for a unit of `Type=notify`.
/// Where there is none, nothing is said.
public final class ServiceManager {
  private static final System.Logger LOG = System.getLogger(ServiceManager.class.getName());

  /// How old a status may be.
  private static final Duration STATUS_INTERVAL = Duration.ofSeconds(10);

  /// So many signs of life in the time after which a silent process is killed.
  private static final int PINGS_PER_TIMEOUT = 4;

  private final @Nullable String socket;
  private final @Nullable Duration watchdog;
  private volatile boolean closing;

  /// What it asks a service now and then.
  @FunctionalInterface
  public interface Check {
    /// Returns when all that the service needs to work has answered, however long that takes.
    ///
    /// @return how it is, one line for people
    String condition() throws InterruptedException;
  }

  private ServiceManager(@Nullable String socket, @Nullable Duration watchdog) {
    this.socket = socket;
    this.watchdog = watchdog;
  }

  /// @param environment as systemd sets it: `NOTIFY_SOCKET`, `WATCHDOG_USEC`, `WATCHDOG_PID`
  public static ServiceManager awaits(Map<String, String> environment) {
    String socket = environment.get("NOTIFY_SOCKET");
    if (socket == null || !socket.startsWith("/") && !socket.startsWith("@")) {
      return new ServiceManager(null, null);
    }
    String process = environment.get("WATCHDOG_PID");
    boolean ours = process == null || process.equals(String.valueOf(ProcessHandle.current().pid()));
    return new ServiceManager(socket, ours ? micros(environment.get("WATCHDOG_USEC")) : null);
  }

  private static @Nullable Duration micros(@Nullable String number) {
    try {
      long micros = number == null ? 0 : Long.parseLong(number);
      return micros > 0 ? Duration.ofNanos(Math.multiplyExact(micros, 1_000L)) : null;
    } catch (NumberFormatException | ArithmeticException _) {
      return null;
    }
  }

  /// Says what the process does before it is ready.
  public void starting(String status) {
    tell("STATUS=" + status);
  }

  /// Says that it serves; from now on each [Check] that comes back is a sign of life. If one does
  /// not, the process is killed and started again.
  public void ready(Check check) {
    if (socket == null) {
      return;
    }
    tell("READY=1");
    Thread.ofVirtual().name("service-manager").start(() -> lookAfter(check));
  }

  private void lookAfter(Check check) {
    Duration interval =
        watchdog == null
            ? STATUS_INTERVAL
            : least(STATUS_INTERVAL, watchdog.dividedBy(PINGS_PER_TIMEOUT));
    try {
      for (String now = check.condition(); !closing; now = check.condition()) {
        tell("WATCHDOG=1\nSTATUS=" + now);
        Thread.sleep(interval);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private static Duration least(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }

  /// Says that the process is about to end, and why.
  public void stopping(String status) {
    closing = true;
    tell("STOPPING=1\nSTATUS=" + status);
  }

  private void tell(String message) {
    if (socket != null && !HostCalls.sendDatagram(socket, message)) {
      LOG.log(
          Level.WARNING,
          "systemd was not told socket={0} message={1}",
          socket,
          message.replace('\n', ' '));
    }
  }
}
