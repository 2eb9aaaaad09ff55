package dev.verdigris.net;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.Executor;

/// Creates Netty event loops that close all their channels when they shut down.
///
/// Netty's own loops skip that step if they are told to stop while they run tasks. The sockets then
/// stay open without a thread: clients wait forever, and the ports cannot be bound again.
public final class EventLoops {
  private EventLoops() {}

  /// Returns a group of NIO event loops on daemon threads.
  public static EventLoopGroup create(int threads, String threadName) {
    return new MultiThreadIoEventLoopGroup(
        threads, new DefaultThreadFactory(threadName, true), NioIoHandler.newFactory()) {
      @Override
      protected IoEventLoop newChild(
          Executor executor, IoHandlerFactory handlers, Object... arguments) {
        return new SingleThreadIoEventLoop(this, executor, handlers) {
          @Override
          protected boolean confirmShutdown() {
            if (!isShuttingDown()) {
              return false;
            }
            ioHandler().prepareToDestroy();
            return super.confirmShutdown();
          }
        };
      }
    };
  }
}
