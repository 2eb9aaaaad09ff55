package dev.verdigris.pki;

import dev.verdigris.net.TcpPort;
import dev.verdigris.node.lifecycle.NodeStoppingException;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.StoreException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Relays a certificate request from a node that cannot sign to a signer, so that the address of any
/// member is enough to join. TLS ends at the signer, so this node can neither read nor alter the
/// request. Thread-safe.
final class SignerRelay implements TcpPort.Fallback {
  /// Further connections wait. The other half of a signer's limit is left for this node's requests.
  private static final int CONNECTIONS_MAX = SignerServer.CONNECTIONS_PER_HOST_MAX / 2;

  /// The content type with which a TLS connection starts (RFC 8446, section 5.1).
  private static final int TLS_HANDSHAKE = 22;

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

  private final Supplier<List<Endpoint>> signers;
  private final Semaphore slots = new Semaphore(CONNECTIONS_MAX, true);

  /// @param signers returns the other signers that are up, in the order in which to try them
  SignerRelay(Supplier<List<Endpoint>> signers) {
    this.signers = signers;
  }

  /// Blocks until the signer has closed the connection, or the time for a request has elapsed.
  @Override
  public void serve(Socket client, InputStream consumed) throws IOException {
    long endNanos = System.nanoTime() + SignerServer.TIMEOUT.toNanos();
    try (var _ = new SocketDeadline(client, SignerServer.TIMEOUT)) {
      int first = consumed.available() > 0 ? consumed.read() : client.getInputStream().read();
      if (first == TLS_HANDSHAKE
          && slots.tryAcquire(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
        try {
          relay(client, endNanos);
        } finally {
          slots.release();
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (StoreException | SqliteException | NodeStoppingException _) {
      // The signers are unknown for now, and the client tries again.
    }
  }

  private void relay(Socket client, long endNanos) throws IOException {
    for (Endpoint address : signers.get()) {
      var signer = new Socket(Proxy.NO_PROXY);
      try (var _ = new SocketDeadline(signer, Duration.ofNanos(endNanos - System.nanoTime()))) {
        if (!client.isClosed() && connect(signer, address)) {
          Thread.ofVirtual().name("signer-relay").start(() -> copyRequest(client, signer));
          signer.getInputStream().transferTo(client.getOutputStream());
          return;
        }
      }
    }
  }

  private static boolean connect(Socket socket, Endpoint address) {
    try {
      socket.connect(
          new InetSocketAddress(address.host(), address.port()), (int) CONNECT_TIMEOUT.toMillis());
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  private static void copyRequest(Socket client, Socket signer) {
    try {
      OutputStream out = signer.getOutputStream();
      out.write(TLS_HANDSHAKE);
      client.getInputStream().transferTo(out);
      signer.shutdownOutput();
    } catch (IOException _) {
      // One side has closed its connection. The deadline closes the other one at the latest.
    }
  }
}
