package dev.verdigris.net;

import java.net.InetSocketAddress;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The configuration, handler, counters and log that all parts of one transport share. Thread-safe.
final class TransportContext {
  private final TransportHandler handler;
  private final Counters counters;
  private final ThrottledLog log;
  private final PeerTrust trust;
  private final SampleSchedule samples = new SampleSchedule(System.nanoTime());
  private final DialRateLimiter dials = new DialRateLimiter(System.nanoTime());
  private final ConnectionLimiter connections = new ConnectionLimiter(this::config);
  private final ReturnPaths returnPaths = new ReturnPaths();
  private final DialTimeouts dialTimeouts = new DialTimeouts();
  private final AtomicLong connectionNumbers = new AtomicLong();
  private final Set<InetSocketAddress> udpBlocked = ConcurrentHashMap.newKeySet();
  private volatile TransportConfig config;
  private volatile @Nullable InetSocketAddress advertised;

  TransportContext(
      TransportConfig config, TransportHandler handler, Counters counters, ThrottledLog log) {
    this.config = config;
    this.handler = handler;
    this.counters = counters;
    this.log = log;
    this.trust = new PeerTrust(config.limits().peers());
  }

  PeerTrust trust() {
    return trust;
  }

  SampleSchedule samples() {
    return samples;
  }

  DialRateLimiter dials() {
    return dials;
  }

  ConnectionLimiter connections() {
    return connections;
  }

  ReturnPaths returnPaths() {
    return returnPaths;
  }

  DialTimeouts dialTimeouts() {
    return dialTimeouts;
  }

  /// Returns the modifiable set of the connected peers that respond only over TCP.
  Set<InetSocketAddress> udpBlocked() {
    return udpBlocked;
  }

  /// Returns a unique number for a new connection.
  long nextConnectionNumber() {
    return connectionNumbers.incrementAndGet();
  }

  /// Returns the address at which peers dial this node, or null if it is unknown.
  @Nullable InetSocketAddress advertised() {
    return advertised;
  }

  void setAdvertised(InetSocketAddress address) {
    advertised = address;
  }

  TransportConfig config() {
    return config;
  }

  /// Sets the configuration for future connections.
  void setConfig(TransportConfig next) {
    config = next;
  }

  TransportHandler handler() {
    return handler;
  }

  Counters counters() {
    return counters;
  }

  ThrottledLog log() {
    return log;
  }

  TransportTimes times() {
    return config.times();
  }

  TransportLimits limits() {
    return config.limits();
  }

  void reportMalformed(InetSocketAddress from, MalformedFrameException cause) {
    counters.countMalformed(cause.reason());
    log.warn(
        "malformed data from a peer from="
            + from
            + " reason="
            + cause.reason()
            + " detail="
            + cause.getMessage());
  }

  /// Reports an unexpected exception from a handler, which is a bug. The thread's uncaught
  /// exception handler decides whether the node keeps running.
  static void reportBug(Throwable thrown) {
    var thread = Thread.currentThread();
    thread.getUncaughtExceptionHandler().uncaughtException(thread, thrown);
  }
}
