package dev.verdigris.pki;

import dev.verdigris.component.Component;
import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.net.tls.CertificateFiles;
import dev.verdigris.net.tls.Credentials;
import dev.verdigris.net.tls.NodeSubject;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.health.NodeProblem;
import dev.verdigris.node.health.ProblemCode;
import dev.verdigris.node.lifecycle.ReloadFailedException;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.StoreException;
import java.lang.System.Logger.Level;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Keeps this node's certificate and revocation lists up to date. Thread-safe.
final class ManagedNode implements AutoCloseable {
  private static final System.Logger LOG = Component.logger(ManagedNode.class);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  private static final Duration STATUS_INTERVAL = Duration.ofSeconds(5);
  private static final String ADVICE = "; run `verdigris join --force` with a new token";
  private static final String REVOKED = "this node was revoked and accepts no writes" + ADVICE;

  private final NodeContext node;
  private final PkiFiles files;
  private final RevocationStore revocations;
  private final RevocationExchange exchange;
  private final @Nullable Signer signer;
  private final Supplier<Endpoint> signerAddress;
  private final LongAdder failedRenewals = new LongAdder();
  private final Object renewalLock = new Object();
  private final RenewalSchedule schedule = new RenewalSchedule(); // confined to the renewal thread
  private final List<Thread> threads = new ArrayList<>();
  private final Semaphore recordsChanged = new Semaphore(1);
  private long nextStatusNanos = System.nanoTime(); // confined to the renewal thread
  private Runnable removeListener = () -> {};
  private volatile X509Certificate certificate;
  private int appliedRevocations; // guarded by this
  private @Nullable String lastExchangeFailure; // confined to the revocation thread

  /// @param signer null unless this node is the signer
  ManagedNode(
      NodeContext node,
      PkiFiles files,
      RevocationStore revocations,
      @Nullable Signer signer,
      Supplier<Endpoint> signerAddress)
      throws TlsException, PkiException {
    this.node = node;
    this.files = files;
    this.revocations = revocations;
    this.exchange = new RevocationExchange(node.store().protectedRecords(), revocations);
    this.signer = signer;
    this.signerAddress = signerAddress;
    this.certificate = files.loadNode().certificate();
    this.appliedRevocations = revocations.byNode().size();
    if (NodeSubject.of(certificate).isEmpty()) {
      throw new PkiException(
          files.node()
              + " was not created by `verdigris init` or `verdigris join`; remove [pki] to use your"
              + " own certificates");
    }
  }

  /// Starts two threads, so that an unreachable signer does not delay revocations.
  void start() {
    rejectWritesIfRevoked();
    node.problems().addSource(this::problems);
    removeListener = node.store().protectedRecords().onChange(recordsChanged::release);
    node.catchUp().whenReady(recordsChanged::release);
    threads.add(
        repeat(
            "certificate-renewal",
            () -> {
              checkStatusIfIsolated();
              renewIfDue();
            }));
    threads.add(repeat("revocations", this::pollRevocations));
  }

  private static Thread repeat(String name, Runnable task) {
    return Thread.ofVirtual()
        .name(name)
        .start(
            () -> {
              try {
                while (true) {
                  task.run();
                  Thread.sleep(POLL_INTERVAL);
                }
              } catch (InterruptedException _) {
                Thread.currentThread().interrupt(); // closed
              }
            });
  }

  X509Certificate certificate() {
    return certificate;
  }

  NodeSubject subject() {
    return NodeSubject.of(certificate).orElseThrow();
  }

  RevocationStore revocations() {
    return revocations;
  }

  long failedRenewals() {
    return failedRenewals.sum();
  }

  private List<NodeProblem> problems() {
    X509CRL revocation = revocations.byNode().get(subject().id());
    Instant expiry = certificate.getNotAfter().toInstant();
    if (revocation != null) {
      return List.of(
          new NodeProblem(
              ProblemCode.CERTIFICATE_INVALID, revocation.getThisUpdate().toInstant(), REVOKED));
    }
    return expiry.isBefore(Instant.now())
        ? List.of(
            new NodeProblem(
                ProblemCode.CERTIFICATE_INVALID,
                expiry,
                "this node's certificate has expired" + ADVICE))
        : List.of();
  }

  /// A revoked node's writes reach no peer, so acknowledging them would mislead its clients.
  private void rejectWritesIfRevoked() {
    if (revocations.isRevoked(subject())) {
      node.store().rejectWrites(REVOKED);
    }
  }

  /// Asks the signer whether this node was revoked. Peers may have disconnected it before they
  /// replicated the revocation to it.
  private void checkStatusIfIsolated() {
    if (signer != null
        || revocations.isRevoked(subject())
        || System.nanoTime() - nextStatusNanos < 0) {
      return;
    }
    try {
      if (node.members().stream().noneMatch(member -> member.liveness() == Liveness.ALIVE)) {
        nextStatusNanos = System.nanoTime() + STATUS_INTERVAL.toNanos();
        List<X509CRL> lists =
            send(files.loadNode(), new SignerProtocol.Request.Status()).revocations();
        if (!lists.isEmpty()) {
          revocations.add(lists);
          recordsChanged.release();
        }
      }
    } catch (PkiException | TlsException failure) {
      LOG.log(
          Level.DEBUG,
          "cannot ask the signer for this node''s status reason={0}",
          failure.getMessage());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void renewIfDue() {
    if (!RenewalSchedule.renewalTime(certificate).isBefore(Instant.now())) {
      schedule.reset();
    } else if (schedule.isDue(certificate, Instant.now())) {
      try {
        renew();
      } catch (PkiException | TlsException | ReloadFailedException failure) {
        failedRenewals.increment();
        LOG.log(
            Level.WARNING,
            "cannot renew the node certificate; retrying valid_until={0} reason={1}",
            certificate.getNotAfter().toInstant(),
            failure.getMessage());
      }
      schedule.recordAttempt(Instant.now());
    }
  }

  /// Replaces the key and the certificate. Connections to peers stay open.
  void renew() throws PkiException, TlsException, ReloadFailedException {
    synchronized (renewalLock) {
      Credentials current = files.loadNode(); // `verdigris join --force` may have replaced the file
      certificate = current.certificate();
      KeyPair keys = CertificateAuthority.newKeys();
      X509Certificate renewed = request(current, keys.getPublic());
      CertificateFiles.writeCertificateAndKey(files.node(), renewed, keys.getPrivate());
      certificate = renewed;
      node.reloadCertificates();
      LOG.log(
          Level.INFO,
          "renewed the node certificate valid_until={0}",
          renewed.getNotAfter().toInstant());
    }
  }

  private X509Certificate request(Credentials current, PublicKey key)
      throws PkiException, TlsException {
    int port = node.gossipAddress().getPort();
    if (signer != null) {
      return signer.renewSelf(current.certificate(), port, key);
    }
    List<NodeProblem> problems = problems();
    if (!problems.isEmpty()) {
      throw new PkiException(problems.getFirst().message());
    }
    return send(current, new SignerProtocol.Request.Renew(port, key)).certificate();
  }

  private Grant send(Credentials own, SignerProtocol.Request request)
      throws PkiException, TlsException {
    return SignerClient.send(signerAddress.get(), Digests.pin(files.loadAuthority()), own, request)
        .grant();
  }

  private void pollRevocations() {
    if (recordsChanged.drainPermits() == 0) {
      return;
    }
    try {
      // A node that is still catching up would write the records that it is about to receive.
      exchangeRevocations(node.catchUp().isReady());
      lastExchangeFailure = null;
    } catch (TlsException
        | GeneralSecurityException
        | ReloadFailedException
        | StoreException
        | SqliteException failure) {
      if (!Thread.currentThread().isInterrupted()
          && !Objects.equals(failure.getMessage(), lastExchangeFailure)) {
        LOG.log(
            Level.WARNING,
            "cannot exchange revocations; retrying reason={0}",
            failure.getMessage());
      }
      lastExchangeFailure = failure.getMessage();
      recordsChanged.release();
    }
  }

  /// Applies new revocations from the records and the file.
  ///
  /// @param publishes whether to also write the revocations that the records lack
  synchronized void exchangeRevocations(boolean publishes)
      throws TlsException, GeneralSecurityException, ReloadFailedException {
    try {
      exchange.receive();
      if (publishes && !revocations.isRevoked(subject())) {
        exchange.publish();
      }
    } finally { // a failing database must not keep a revoked node connected
      rejectWritesIfRevoked();
      int count = revocations.byNode().size();
      if (count != appliedRevocations) {
        node.reloadCertificates();
        appliedRevocations = count;
        LOG.log(Level.INFO, "applied node revocations revoked_nodes={0,number,#}", count);
      }
    }
  }

  @Override
  public void close() {
    removeListener.run();
    threads.forEach(Thread::interrupt);
    try {
      for (Thread thread : threads) {
        thread.join();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
