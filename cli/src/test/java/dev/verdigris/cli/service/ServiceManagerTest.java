package dev.verdigris.cli.service;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@EnabledOnOs(OS.LINUX)
@Timeout(60)
@Isolated("one test occupies all carriers of virtual threads")
class ServiceManagerTest {
  @Test
  void sendsKeepAliveOnlyAfterCheckCompletes(@TempDir Path directory) throws Throwable {
    Path socket = directory.resolve("notify");
    try (var systemd = new Systemd(socket)) {
      var manager =
          ServiceManager.fromEnvironment(
              Map.of("NOTIFY_SOCKET", socket.toString(), "WATCHDOG_USEC", "4000"));
      manager.notifyStarting("opening");
      assertThat(systemd.receive()).isEqualTo("STATUS=opening");

      var statuses = new SynchronousQueue<String>();
      manager.notifyReady(statuses::take);
      assertThat(systemd.receive()).isEqualTo("READY=1");
      statuses.put("well");
      assertThat(systemd.receive()).isEqualTo("WATCHDOG=1\nSTATUS=well");
      statuses.put("full \u00fc");
      assertThat(systemd.receive()).isEqualTo("WATCHDOG=1\nSTATUS=full \u00fc");

      manager.notifyStopping("closing");
      assertThat(systemd.receive())
          .as("no keep-alive is sent while the check is blocked")
          .isEqualTo("STOPPING=1\nSTATUS=closing");
    }
  }

  @Test
  void sendsKeepAliveWhileNoVirtualThreadCanRun(@TempDir Path directory) throws Throwable {
    Path socket = directory.resolve("notify");
    var isLoaded = new AtomicBoolean(true);
    try (var systemd = new Systemd(socket)) {
      occupyCarriers(isLoaded);
      var manager =
          ServiceManager.fromEnvironment(
              Map.of("NOTIFY_SOCKET", socket.toString(), "WATCHDOG_USEC", "4000"));
      var statuses = new SynchronousQueue<String>();
      manager.notifyReady(statuses::take);
      assertThat(systemd.receive()).isEqualTo("READY=1");

      assertThat(statuses.offer("busy", 30, TimeUnit.SECONDS)).as("the check runs").isTrue();
      assertThat(systemd.receive()).isEqualTo("WATCHDOG=1\nSTATUS=busy");
    } finally {
      isLoaded.set(false);
    }
  }

  private static void occupyCarriers(AtomicBoolean isLoaded) throws InterruptedException {
    for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
      var started = new CountDownLatch(1);
      Thread.startVirtualThread(() -> {
        started.countDown();
        while (isLoaded.get()) {
          Thread.onSpinWait();
        }
      });
      var _ = started.await(5, TimeUnit.SECONDS); // times out if no carrier is left
    }
  }

  @Test
  void supportsAbstractNamespaceSocket() throws Throwable {
    String name = "@verdigris-test-" + ProcessHandle.current().pid();
    try (var systemd = new Systemd(Path.of(name))) {
      ServiceManager.fromEnvironment(Map.of("NOTIFY_SOCKET", name)).notifyStarting("x");
      assertThat(systemd.receive()).isEqualTo("STATUS=x");
    }
  }

  /// A fake systemd that receives on a Unix datagram socket. It uses native calls because Java
  /// supports only IP datagram sockets.
  private static final class Systemd implements AutoCloseable {
    private static final int AF_UNIX = 1;
    private static final int SOCK_DGRAM = 2;
    private static final int BYTES_MAX = 1_024;

    private final Arena arena = Arena.ofConfined();
    private final int descriptor;

    Systemd(Path path) throws Throwable {
      byte[] name = path.toString().getBytes(StandardCharsets.UTF_8);
      if (name[0] == '@') {
        name[0] = 0;
      }
      MemorySegment address = arena.allocate(2 + name.length, 2);
      address.set(JAVA_SHORT, 0, (short) AF_UNIX);
      MemorySegment.copy(name, 0, address, JAVA_BYTE, 2, name.length);
      descriptor =
          (int)
              function("socket", JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT)
                  .invokeExact(AF_UNIX, SOCK_DGRAM, 0);
      int bound =
          (int)
              function("bind", JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT)
                  .invokeExact(descriptor, address, 2 + name.length);
      assertThat(bound).isZero();
    }

    String receive() throws Throwable {
      MemorySegment bytes = arena.allocate(BYTES_MAX);
      long length =
          (long)
              function("recv", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT)
                  .invokeExact(descriptor, bytes, (long) BYTES_MAX, 0);
      return new String(bytes.asSlice(0, length).toArray(JAVA_BYTE), StandardCharsets.UTF_8);
    }

    @SuppressWarnings("restricted")
    private static MethodHandle function(
        String name, MemoryLayout result, MemoryLayout... parameters) {
      Linker linker = Linker.nativeLinker();
      return linker.downcallHandle(
          linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(result, parameters));
    }

    @Override
    public void close() {
      try {
        int _ = (int) function("close", JAVA_INT, JAVA_INT).invokeExact(descriptor);
      } catch (Throwable impossible) {
        throw new IllegalStateException(impossible);
      }
      arena.close();
    }
  }
}
