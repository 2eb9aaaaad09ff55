package dev.verdigris.net;

import java.net.InetSocketAddress;

/// The configuration, handler, counters and log that all parts of one transport share. Thread-safe.
final class TransportContext {
  private final TransportHandler handler;
  private final Counters counters;
  private final ThrottledLog log;
  private final PeerTrust trust;
  private final SampleSchedule samples = new SampleSchedule(System.nanoTime());
  private volatile TransportConfig config;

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
