package dev.verdigris.net;

import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.IoRegistration;
import io.netty.channel.nio.NioIoHandler;

/// Lets an event loop sleep until its next timer is due, and up to a millisecond longer.
///
/// A selector waits in whole milliseconds. Netty's handler rounds to the nearest one and spins for
/// the remainder, which costs up to half a millisecond of CPU time per timer. Each QUIC connection
/// has a timer that fires constantly.
final class MillisecondIoHandler implements IoHandler {
  private static final long NANOS_PER_MILLI = 1_000_000;

  private final IoHandler nio;

  private MillisecondIoHandler(IoHandler nio) {
    this.nio = nio;
  }

  static IoHandlerFactory factory() {
    IoHandlerFactory factory = NioIoHandler.newFactory();
    return thread -> new MillisecondIoHandler(factory.newHandler(thread));
  }

  /// @param nanos the time until a timer is due; zero or negative if it is already due
  static long roundedUp(long nanos) {
    long missing = Math.floorMod(-nanos, NANOS_PER_MILLI);
    return nanos <= 0 || nanos > Long.MAX_VALUE - missing ? nanos : nanos + missing;
  }

  private record Context(IoHandlerContext loop) implements IoHandlerContext {
    @Override
    public boolean canBlock() {
      return loop.canBlock();
    }

    @Override
    public long delayNanos(long currentTimeNanos) {
      return roundedUp(loop.delayNanos(currentTimeNanos));
    }

    @Override
    public long deadlineNanos() {
      return loop.deadlineNanos();
    }

    @Override
    public void reportActiveIoTime(long activeNanos) {
      loop.reportActiveIoTime(activeNanos);
    }

    @Override
    public boolean shouldReportActiveIoTime() {
      return loop.shouldReportActiveIoTime();
    }
  }

  @Override
  public void initialize() {
    nio.initialize();
  }

  @Override
  public int run(IoHandlerContext context) {
    return nio.run(new Context(context));
  }

  @Override
  public void prepareToDestroy() {
    nio.prepareToDestroy();
  }

  @Override
  public void destroy() {
    nio.destroy();
  }

  @Override
  public IoRegistration register(IoHandle handle) throws Exception {
    return nio.register(handle);
  }

  @Override
  public void wakeup() {
    nio.wakeup();
  }

  @Override
  public boolean isCompatible(Class<? extends IoHandle> handleType) {
    return nio.isCompatible(handleType);
  }
}
