package dev.verdigris.pki;

import dev.verdigris.component.Component;
import dev.verdigris.component.config.Types;
import dev.verdigris.net.FailureReason;
import dev.verdigris.net.TcpPort;
import dev.verdigris.net.tls.Credentials;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.lifecycle.NodeStoppingException;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.StoreException;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/// A signer's TCP listener. Each connection gets a virtual thread for one request. Thread-safe.
final class SignerServer implements AutoCloseable {
  /// Further connections are closed immediately.
  static final int CONNECTIONS_MAX = 256;

  static final int CONNECTIONS_PER_HOST_MAX = 16;

  /// The time for one request, including its handshake.
  static final Duration TIMEOUT = Duration.ofSeconds(20);

  private static final System.Logger LOG = Component.logger(SignerServer.class);
  private static final Duration ACCEPT_RETRY_DELAY = Duration.ofMillis(100);
  private static final long LOG_INTERVAL_NANOS = 1_000_000_000;

  private final Signer signer;
  private final SignerRelay relay;
  private final InetSocketAddress address;
  private final Closeable listener;
  private final LongAdder rejections;
  private final List<InetAddress> clients =
      new ArrayList<>(); // guarded by this, like the next field
  private long nextLogNanos = System.nanoTime();
  private final ExecutorService threads =
      Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("signer-", 0).factory());

  /// @param gossipPort shared if `address` conflicts with it, as it does by default
  /// @param relay gets the connections while `signer` has no valid key
  /// @param rejections counts the requests that get no certificate
  SignerServer(
      InetSocketAddress address,
      @Nullable TcpPort gossipPort,
      Signer signer,
      SignerRelay relay,
      LongAdder rejections)
      throws IOException {
    this.signer = signer;
    this.relay = relay;
    this.rejections = rejections;
    try {
      if (gossipPort != null && gossipPort.conflictsWith(address)) {
        this.address = address;
        this.listener = gossipPort.share(address, this::accept);
      } else {
        ServerSocket own = bind(address);
        this.address = (InetSocketAddress) own.getLocalSocketAddress();
        this.listener = own;
        threads.execute(() -> acceptConnections(own));
      }
    } catch (IOException failure) {
      throw new IOException(
          "cannot listen on pki.bind_addr "
              + Types.quoted(address)
              + ": "
              + FailureReason.of(failure),
          failure);
    }
  }

  private static ServerSocket bind(InetSocketAddress address) throws IOException {
    var socket = new ServerSocket();
    try {
      socket.setReuseAddress(true);
      socket.bind(address, CONNECTIONS_MAX);
      return socket;
    } catch (IOException failure) {
      socket.close();
      throw failure;
    }
  }

  InetSocketAddress address() {
    return address;
  }

  private void acceptConnections(ServerSocket own) {
    while (!own.isClosed()) {
      try {
        accept(own.accept(), InputStream.nullInputStream());
      } catch (IOException _) { // closed, or out of file descriptors
        LockSupport.parkNanos(ACCEPT_RETRY_DELAY.toNanos());
      }
    }
  }

  private void accept(Socket socket, InputStream consumed) throws IOException {
    if (!dispatch(socket, consumed)) {
      socket.close();
      recordRejection(socket.getInetAddress(), "too many connections");
    }
  }

  private synchronized boolean dispatch(Socket socket, InputStream consumed) {
    InetAddress client = socket.getInetAddress();
    if (threads.isShutdown()
        || clients.size() >= CONNECTIONS_MAX
        || Collections.frequency(clients, client) >= CONNECTIONS_PER_HOST_MAX) {
      return false;
    }
    clients.add(client);
    threads.execute(() -> serve(socket, consumed, client));
    return true;
  }

  private void serve(Socket socket, InputStream consumed, InetAddress client) {
    try {
      respond(socket, consumed, signer.serviceCredentials());
    } catch (PkiException | TlsException cannotSign) {
      try (socket) {
        relay.serve(socket, consumed);
      } catch (IOException _) {
        recordRejection(client, String.valueOf(cannotSign.getMessage()));
      }
    } finally {
      release(client);
    }
  }

  private void respond(Socket socket, InputStream consumed, Credentials service) {
    InetAddress client = socket.getInetAddress();
    try (var _ = new SocketDeadline(socket, TIMEOUT);
        var connection =
            (SSLSocket)
                SignerProtocol.tls(service, new AnyClient())
                    .getSocketFactory()
                    .createSocket(socket, consumed, true)) {
      connection.setEnabledProtocols(new String[] {"TLSv1.3"});
      connection.setWantClientAuth(true);
      connection.setHandshakeApplicationProtocolSelector(
          (_, offered) -> offered.contains(SignerProtocol.CURRENT) ? SignerProtocol.CURRENT : "");
      connection.startHandshake();
      var out = new DataOutputStream(new BufferedOutputStream(connection.getOutputStream()));
      try {
        SignerProtocol.requireCurrent(connection, "the requesting host");
        SignerProtocol.Request request =
            SignerProtocol.readRequest(new DataInputStream(connection.getInputStream()));
        Grant grant = signer.respond(request, clientChain(connection));

        logIssued(grant.chain(), "a node", client);
        logIssued(grant.signerChain(), "an intermediate", client);
        SignerProtocol.writeGrant(out, grant);
      } catch (PkiException | TlsException rejection) {
        recordRejection(client, String.valueOf(rejection.getMessage()));
        SignerProtocol.writeRejection(out, rejection);
      }
    } catch (IOException | GeneralSecurityException failure) {
      recordRejection(client, "the connection failed: " + failure.getClass().getSimpleName());
    } catch (StoreException | SqliteException | NodeStoppingException failure) {
      recordRejection(client, String.valueOf(failure.getMessage())); // the client tries again
    }
  }

  private static void logIssued(List<X509Certificate> chain, String kind, InetAddress client) {
    if (!chain.isEmpty()) {
      LOG.log(
          Level.INFO,
          "issued {0} certificate subject={1} from={2} valid_until={3}",
          kind,
          chain.getFirst().getSubjectX500Principal().getName(),
          client.getHostAddress(),
          chain.getFirst().getNotAfter().toInstant());
    }
  }

  private static List<X509Certificate> clientChain(SSLSocket connection) {
    try {
      return Stream.of(connection.getSession().getPeerCertificates())
          .map(X509Certificate.class::cast)
          .toList();
    } catch (SSLPeerUnverifiedException _) {
      return List.of();
    }
  }

  /// Leaves the handshake only to prove that the client has the key of its certificate. [Signer]
  /// validates the chain, because it also renews certificates that peers no longer accept.
  private static final class AnyClient implements X509TrustManager {
    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      throw new CertificateException("this is a server");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }

  private synchronized void release(InetAddress client) {
    clients.remove(client);
  }

  /// Counts a rejection, and logs at most one per second.
  private synchronized void recordRejection(InetAddress client, String reason) {
    rejections.increment();
    if (System.nanoTime() - nextLogNanos >= 0) {
      nextLogNanos = System.nanoTime() + LOG_INTERVAL_NANOS;
      LOG.log(
          Level.WARNING,
          "rejected a certificate request from={0} reason={1}",
          client.getHostAddress(),
          reason);
    }
  }

  /// Returns when no request can change the ledger any more.
  @Override
  public void close() {
    try {
      listener.close();
    } catch (IOException _) {
      // The socket is released either way.
    }
    synchronized (this) {
      threads.shutdownNow(); // an interrupt closes a virtual thread's socket
    }
    threads.close();
  }
}
