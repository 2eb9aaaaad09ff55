package dev.verdigris.net;

import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.IoRegistration;
import io.netty.channel.nio.NioIoHandler;

/// Lets an event loop sleep until its next timer is due, and up to a millisecond longer.
///
/// A selector waits for whole milliseconds. Netty's own handler rounds to the nearest one and spins
/// for the rest, which takes the processor for up to half a millisecond for each timer; and each
/// QUIC connection has one that goes off all the time.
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

  /// @param nanos until a timer is due; not positive if it is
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
