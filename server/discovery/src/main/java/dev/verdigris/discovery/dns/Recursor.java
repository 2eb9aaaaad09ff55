package dev.verdigris.discovery.dns;

import dev.verdigris.component.Component;
import dev.verdigris.net.FailureReason;
import dev.verdigris.node.status.NodeProblem;
import dev.verdigris.node.status.ProblemCode;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/// One server of `dns_recursors`, and whether it responds. Thread-safe.
///
/// An unanswered query only raises a suspicion, because the servers of its domain may be at fault. A
/// suspected recursor is probed until it responds to anything.
final class Recursor implements AutoCloseable {
  private static final System.Logger LOG = Component.logger(Recursor.class);

  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration PROBE_PAUSE = Duration.ofSeconds(1);

  /// After this many failed probes in a row, the recursor is a problem of the node.
  private static final int FAILED_PROBES_MAX = 3;

  private final InetSocketAddress address;

  // Guarded by this.
  private long lastResponseNanos = System.nanoTime();
  private @Nullable Thread prober;
  private @Nullable NodeProblem problem;
  private boolean isClosed;

  Recursor(InetSocketAddress address) {
    this.address = address;
  }

  /// See [DnsClient#exchange].
  WireMessage exchange(WireMessage query, Transport transport, Duration timeout)
      throws IOException {
    WireMessage response = DnsClient.exchange(address, query, transport, timeout);
    recordResponse();
    return response;
  }

  /// Starts to probe the recursor, unless it has responded to any query since the given time.
  synchronized void suspectIfSilentSince(long nanos) {
    if (prober == null && !isClosed && lastResponseNanos - nanos <= 0) {
      prober = Thread.ofVirtual().name("dns-probe").start(this::probeUntilInterrupted);
    }
  }

  synchronized boolean isSuspected() {
    return prober != null;
  }

  synchronized @Nullable NodeProblem problem() {
    return problem;
  }

  /// Ends the probes. Queries can still be sent.
  @Override
  public synchronized void close() {
    isClosed = true;
    stopProbing();
  }

  @Override
  public String toString() {
    return NetUtil.toSocketAddressString(address);
  }

  private void probeUntilInterrupted() {
    // Without recursion, a server needs no other server to respond. A refusal counts too.
    Message probe = Message.newQuery(Record.newRecord(Name.root, Type.NS, DClass.IN));
    probe.getHeader().unsetFlag(Flags.RD);
    try {
      for (long count = 1; ; count++) {
        try {
          var _ = exchange(WireMessage.of(probe.toWire()), Transport.UDP, PROBE_TIMEOUT);
        } catch (IOException failure) {
          if (count == FAILED_PROBES_MAX) {
            report(FailureReason.of(failure));
          }
        }
        Thread.sleep(PROBE_PAUSE);
      }
    } catch (InterruptedException _) {
      // The recursor has responded, or is no longer used.
    }
  }

  private synchronized void report(String reason) {
    if (Thread.currentThread().equals(prober)) {
      String message =
          "the DNS recursor %s does not respond: %s; check that server, or correct discovery.dns_recursors"
              .formatted(this, reason);
      problem = new NodeProblem(ProblemCode.DNS_RECURSOR_FAILING, Instant.now(), message);
      LOG.log(
          Level.WARNING,
          "a DNS recursor does not respond recursor={0} reason={1}",
          toString(),
          reason);
    }
  }

  private synchronized void recordResponse() {
    lastResponseNanos = System.nanoTime();
    stopProbing();
    if (problem != null) {
      problem = null;
      LOG.log(Level.INFO, "a DNS recursor responds again recursor={0}", toString());
    }
  }

  private void stopProbing() {
    if (prober != null) {
      prober.interrupt();
      prober = null;
    }
  }
}
