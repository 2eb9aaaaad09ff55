package dev.verdigris.client;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketImpl;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.concurrent.TimeUnit;

/// A channel-based socket that stays open when a platform thread waiting on it is interrupted, so
/// that cleanup code can still send requests after an interrupt. A socket without a channel also
/// stays open, but cannot be polled without blocking.
///
/// Only one thread may use it at a time. That thread must not be virtual, because older Java
/// versions would pin its carrier thread.
final class UninterruptibleSocket extends Socket {
  /// Limits the size of each read and write, because the JDK copies the data through a native
  /// buffer that it caches per thread.
  private static final int TRANSFER_BYTES_MAX = 128 * 1024;

  private final SocketChannel channel;
  private final Socket delegate;
  private final Selector selector;
  private final SelectionKey key;
  private int readTimeoutMillis;

  /// Set after a write. The response cannot have arrived yet, so the next read waits before it
  /// tries the channel.
  private boolean hasJustWritten;

  UninterruptibleSocket() throws IOException {
    super((SocketImpl) null);
    channel = SocketChannel.open();
    delegate = channel.socket();
    selector = Selector.open();
    channel.configureBlocking(false);
    key = channel.register(selector, 0);
  }

  @Override
  public void connect(SocketAddress address, int timeoutMillis) throws IOException {
    if (!channel.connect(address)) {
      await(SelectionKey.OP_CONNECT, timeoutMillis, "Connect timed out");
      channel.finishConnect();
    }
  }

  @Override
  public InputStream getInputStream() {
    return new InputStream() {
      @Override
      public int read() throws IOException {
        var single = new byte[1];
        return read(single, 0, 1) < 0 ? -1 : single[0] & 0xff;
      }

      @Override
      public int read(byte[] target, int offset, int length) throws IOException {
        return UninterruptibleSocket.this.read(target, offset, length);
      }
    };
  }

  @Override
  public OutputStream getOutputStream() {
    return new OutputStream() {
      @Override
      public void write(int single) throws IOException {
        write(new byte[] {(byte) single}, 0, 1);
      }

      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        UninterruptibleSocket.this.write(bytes, offset, length);
      }
    };
  }

  private int read(byte[] target, int offset, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    ByteBuffer buffer = ByteBuffer.wrap(target, offset, Math.min(length, TRANSFER_BYTES_MAX));
    int count = hasJustWritten ? 0 : channel.read(buffer);
    hasJustWritten = false;
    while (count == 0) {
      await(SelectionKey.OP_READ, readTimeoutMillis, "Read timed out");
      count = channel.read(buffer);
    }
    return count;
  }

  private void write(byte[] bytes, int offset, int length) throws IOException {
    hasJustWritten = true;
    int end = offset + length;
    for (int next = offset; next < end; ) {
      int count =
          channel.write(ByteBuffer.wrap(bytes, next, Math.min(end - next, TRANSFER_BYTES_MAX)));
      if (count == 0) {
        await(SelectionKey.OP_WRITE, 0, "Write timed out");
      }
      next += count;
    }
  }

  /// @param timeoutMillis the timeout; 0 for no limit
  private void await(int operation, int timeoutMillis, String timeoutMessage) throws IOException {
    long startNanos = timeoutMillis == 0 ? 0 : System.nanoTime();
    long remainingMillis = timeoutMillis;
    boolean wasInterrupted = false;
    try {
      if (key.interestOps() != operation) {
        key.interestOps(operation);
      }
      while (selector.select(ready -> {}, remainingMillis) == 0) {
        // clear the flag, or `select` would return immediately
        wasInterrupted |= Thread.interrupted();
        if (timeoutMillis > 0) {
          remainingMillis =
              timeoutMillis - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
          if (remainingMillis <= 0) {
            throw new SocketTimeoutException(timeoutMessage);
          }
        }
      }
    } catch (ClosedSelectorException | CancelledKeyException closedByOtherThread) {
      throw new SocketException("Socket closed");
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  @Override
  public void close() throws IOException {
    try (selector) {
      channel.close();
    }
  }

  @Override
  public void setSoTimeout(int millis) {
    readTimeoutMillis = millis;
  }

  @Override
  public int getSoTimeout() {
    return readTimeoutMillis;
  }

  // This method and the following ones delegate to the channel. The TLS socket calls most of them.

  @Override
  public SocketChannel getChannel() {
    return channel;
  }

  @Override
  public void setTcpNoDelay(boolean on) throws SocketException {
    delegate.setTcpNoDelay(on);
  }

  @Override
  public void setKeepAlive(boolean on) throws SocketException {
    delegate.setKeepAlive(on);
  }

  @Override
  public int getSoLinger() throws SocketException {
    return delegate.getSoLinger();
  }

  @Override
  public InetAddress getInetAddress() {
    return delegate.getInetAddress();
  }

  @Override
  public int getPort() {
    return delegate.getPort();
  }

  @Override
  public boolean isConnected() {
    return delegate.isConnected();
  }

  @Override
  public boolean isClosed() {
    return delegate.isClosed();
  }

  @Override
  public boolean isInputShutdown() {
    return delegate.isInputShutdown();
  }

  @Override
  public boolean isOutputShutdown() {
    return delegate.isOutputShutdown();
  }

  @Override
  public void shutdownInput() throws IOException {
    delegate.shutdownInput();
  }

  @Override
  public void shutdownOutput() throws IOException {
    delegate.shutdownOutput();
  }
}
