package dev.verdigris.agent;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/// A proxy in front of a TCP port on loopback, which can make the server appear frozen or slow.
final class TcpProxy implements AutoCloseable {
  private record Chunk(byte[] bytes, long dueNanos) {}

  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private volatile CountDownLatch thawed = new CountDownLatch(0);
  private volatile Duration delay = Duration.ZERO;

  /// @param server returns the current address, which changes when the server restarts
  TcpProxy(Supplier<InetSocketAddress> server) throws IOException {
    spawn(() -> {
      while (true) {
        Socket client = listener.accept();
        spawn(() -> connect(client, server));
      }
    });
  }

  int port() {
    return listener.getLocalPort();
  }

  /// Holds all data back until [#thaw].
  void freeze() {
    thawed = new CountDownLatch(1);
  }

  void thaw() {
    thawed.countDown();
  }

  /// Delays the server's data.
  void delay(Duration time) {
    delay = time;
  }

  private void connect(Socket client, Supplier<InetSocketAddress> server) throws Exception {
    try (client;
        var backend = new Socket()) {
      sockets.add(client);
      backend.connect(server.get());
      client.setTcpNoDelay(true);
      backend.setTcpNoDelay(true);
      spawn(() -> copy(client, backend, () -> Duration.ZERO));
      copy(backend, client, () -> delay);
    } finally {
      sockets.remove(client);
    }
  }

  private void copy(Socket from, Socket to, Supplier<Duration> latency) throws Exception {
    var chunks = new LinkedBlockingQueue<Chunk>();
    spawn(() -> {
      try {
        var buffer = new byte[8_192];
        for (int count; (count = from.getInputStream().read(buffer)) > 0; ) {
          long due = System.nanoTime() + latency.get().toNanos();
          chunks.add(new Chunk(Arrays.copyOf(buffer, count), due));
        }
      } finally {
        chunks.add(new Chunk(new byte[0], 0));
      }
    });
    try (to) {
      for (Chunk chunk; (chunk = chunks.take()).bytes.length > 0; ) {
        LockSupport.parkNanos(chunk.dueNanos - System.nanoTime());
        thawed.await();
        to.getOutputStream().write(chunk.bytes);
      }
    }
  }

  private interface Task {
    void run() throws Exception;
  }

  private static void spawn(Task task) {
    Thread.startVirtualThread(() -> {
      try {
        task.run();
      } catch (Exception _) {
        // One side has closed its socket, or the server is down.
      }
    });
  }

  @Override
  public void close() throws IOException {
    listener.close();
    thaw();
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
