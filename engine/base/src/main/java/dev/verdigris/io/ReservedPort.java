package dev.verdigris.io;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// A loopback port for both TCP and UDP that stays reserved while no socket is bound to it. Local
/// clusters and tests use it where port 0 is not enough: when the number is needed before a server
/// starts, across a restart, or while the port is closed.
///
/// The kernel never assigns the port, because it is below the ephemeral range, which starts at
/// 32,768 on Linux and at 49,152 on macOS. No other reservation in any process gets it, because each
/// holds a lock: a TCP socket that is bound to a corresponding port from 20,000, and does not listen.
/// A program that binds this very number without a reservation is not excluded.
///
/// A reservation lasts until it is closed or the process exits. Thread-safe.
public final class ReservedPort implements Closeable {
  private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");
  private static final int FIRST = 10_000;
  private static final int COUNT = 10_000;
  private static final int FIRST_LOCK = FIRST + COUNT;

  /// The search starts at a port that advances with the clock. The ports of a cluster that has
  /// stopped are thus not chosen again until 8 minutes after their reservation.
  private static final long MILLIS_PER_PORT = 50;

  /// Keeps the locks reachable for callers that remember only the number.
  private static final Set<SocketChannel> LOCKS = ConcurrentHashMap.newKeySet();

  private final int number;
  private final SocketChannel lock;

  private ReservedPort(int number, SocketChannel lock) {
    this.number = number;
    this.lock = lock;
    LOCKS.add(lock);
  }

  /// Reserves a port that the caller can bind immediately.
  ///
  /// @throws UncheckedIOException if no port is free
  public static ReservedPort reserve() {
    long start = System.currentTimeMillis() / MILLIS_PER_PORT;
    try {
      for (int i = 0; i < COUNT; i++) {
        Optional<ReservedPort> port =
            tryReserveUninherited(FIRST + Math.floorMod(start + i, COUNT));
        if (port.isPresent()) {
          return port.get();
        }
      }
      throw new BindException("none is free from " + FIRST + " to " + (FIRST + COUNT - 1));
    } catch (IOException failure) {
      throw new UncheckedIOException(
          "cannot reserve a port on 127.0.0.1: " + failure.getMessage(), failure);
    }
  }

  /// Reserves a given port for a server in a new process, unless the port is reserved or in use.
  public static Optional<ReservedPort> tryReserve(int number) throws IOException {
    SocketChannel lock = SocketChannel.open();
    try {
      lock.bind(new InetSocketAddress(LOOPBACK, FIRST_LOCK + number % COUNT));
      new ServerSocket(number, 1, LOOPBACK).close();
      new DatagramSocket(number, LOOPBACK).close();
      return Optional.of(new ReservedPort(number, lock));
    } catch (IOException failure) {
      lock.close();
      if (failure instanceof BindException) {
        return Optional.empty();
      }
      throw failure;
    }
  }

  public int number() {
    return number;
  }

  /// Returns the port on 127.0.0.1.
  public InetSocketAddress address() {
    return new InetSocketAddress(LOOPBACK, number);
  }

  @Override
  public void close() throws IOException {
    LOCKS.remove(lock);
    lock.close();
  }

  /// A child process that another thread is starting has copies of all descriptors for some
  /// milliseconds, so the sockets that tested the port can stay bound after they are closed. Such a
  /// child also has the pipe, which then does not report its end.
  private static Optional<ReservedPort> tryReserveUninherited(int number) throws IOException {
    Pipe pipe = Pipe.open();
    try (Pipe.SourceChannel source = pipe.source()) {
      source.configureBlocking(false);
      Optional<ReservedPort> port;
      try (var _ = pipe.sink()) {
        port = tryReserve(number);
      }
      if (port.isPresent() && source.read(ByteBuffer.allocate(1)) == 0) {
        port.get().close();
        return Optional.empty();
      }
      return port;
    }
  }
}
