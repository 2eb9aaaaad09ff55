package dev.verdigris.pki;

import dev.verdigris.component.Component;
import dev.verdigris.component.config.Types;
import dev.verdigris.net.tls.CertificateValidator;
import dev.verdigris.net.tls.Revocations;
import dev.verdigris.net.tls.TlsException;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSocket;

/// The signer's TCP listener. Each connection gets a virtual thread for one request. Thread-safe.
final class SignerServer implements AutoCloseable {
  /// Further connections are closed immediately.
  static final int CONNECTIONS_MAX = 256;

  static final int CONNECTIONS_PER_HOST_MAX = 16;

  private static final System.Logger LOG = Component.logger(SignerServer.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final Duration ACCEPT_RETRY_DELAY = Duration.ofMillis(100);
  private static final long LOG_INTERVAL_NANOS = 1_000_000_000;

  private final Signer signer;
  private final SSLContext tls;
  private final ServerSocket listener;
  private final LongAdder rejections;
  private final List<InetAddress> clients =
      new ArrayList<>(); // guarded by this, like the next field
  private long nextLogNanos = System.nanoTime();
  private final ExecutorService threads =
      Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("signer-", 0).factory());

  /// @param rejections counts the requests that get no certificate
  SignerServer(InetSocketAddress address, Signer signer, LongAdder rejections) throws IOException {
    this.signer = signer;
    this.rejections = rejections;
    // Signer checks revocations, so that it can give the reason.
    this.tls =
        SignerProtocol.tls(
            signer.serviceCredentials(),
            CertificateValidator.trustManager(
                List.of(signer.authorityCertificate()), Revocations.NONE));
    this.listener = new ServerSocket();
    try {
      listener.setReuseAddress(true);
      listener.bind(address, CONNECTIONS_MAX);
    } catch (IOException failure) {
      listener.close();
      throw new IOException(
          "cannot listen on pki.bind_addr " + Types.quoted(address) + ": " + failure.getMessage(),
          failure);
    }
    threads.execute(this::acceptConnections);
  }

  InetSocketAddress address() {
    return (InetSocketAddress) listener.getLocalSocketAddress();
  }

  private void acceptConnections() {
    while (!listener.isClosed()) {
      try {
        Socket socket = listener.accept();
        if (!dispatch(socket)) {
          socket.close();
          recordRejection(socket.getInetAddress(), "too many connections");
        }
      } catch (IOException _) { // closed, or out of file descriptors
        LockSupport.parkNanos(ACCEPT_RETRY_DELAY.toNanos());
      }
    }
  }

  private synchronized boolean dispatch(Socket socket) {
    InetAddress client = socket.getInetAddress();
    if (threads.isShutdown()
        || clients.size() >= CONNECTIONS_MAX
        || Collections.frequency(clients, client) >= CONNECTIONS_PER_HOST_MAX) {
      return false;
    }
    clients.add(client);
    threads.execute(() -> serve(socket, client));
    return true;
  }

  private void serve(Socket socket, InetAddress client) {
    try (var _ = new SocketDeadline(socket, TIMEOUT);
        var connection = (SSLSocket) tls.getSocketFactory().createSocket(socket, null, true)) {
      connection.setEnabledProtocols(new String[] {"TLSv1.3"});
      connection.setWantClientAuth(true);
      var out = new DataOutputStream(new BufferedOutputStream(connection.getOutputStream()));
      try {
        SignerProtocol.Request request =
            SignerProtocol.readRequest(new DataInputStream(connection.getInputStream()));
        Grant grant = respond(request, connection);
        if (!(request instanceof SignerProtocol.Request.Status)) {
          LOG.log(
              Level.INFO,
              "issued a node certificate subject={0} from={1} valid_until={2}",
              grant.certificate().getSubjectX500Principal().getName(),
              client.getHostAddress(),
              grant.certificate().getNotAfter().toInstant());
        }
        SignerProtocol.writeGrant(out, grant);
      } catch (PkiException | TlsException rejection) {
        recordRejection(client, String.valueOf(rejection.getMessage()));
        SignerProtocol.writeRejection(out, String.valueOf(rejection.getMessage()));
      }
    } catch (IOException | GeneralSecurityException failure) {
      recordRejection(client, "the connection failed: " + failure.getClass().getSimpleName());
    } finally {
      release(client);
    }
  }

  private Grant respond(SignerProtocol.Request request, SSLSocket connection)
      throws PkiException, TlsException {
    return switch (request) {
      case SignerProtocol.Request.Join join ->
          signer.join(join.secret(), join.applicant(), join.key());
      case SignerProtocol.Request.Renew renew ->
          new Grant(
              signer.renew(clientCertificate(connection), renew.port(), renew.key()),
              List.of(),
              List.of());
      case SignerProtocol.Request.Status _ -> signer.status(clientCertificate(connection));
    };
  }

  private static X509Certificate clientCertificate(SSLSocket connection) throws PkiException {
    try {
      return (X509Certificate) connection.getSession().getPeerCertificates()[0];
    } catch (SSLPeerUnverifiedException missing) {
      throw new PkiException("this request requires the node's current certificate", missing);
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
