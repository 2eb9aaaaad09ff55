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
  /// Limits the size of each read and write, because the JDK copies the data through a native buffer
  /// that it caches per thread.
  private static final int PIECE_BYTES_MAX = 128 * 1024;

  private final SocketChannel channel;
  private final Socket usual;
  private final Selector selector;
  private final SelectionKey key;
  private int readMillisMax;

  /// Set after a write. The response cannot have arrived yet, so the next read waits before it tries
  /// the channel.
  private boolean hasAsked;

  UninterruptibleSocket() throws IOException {
    super((SocketImpl) null);
    channel = SocketChannel.open();
    usual = channel.socket();
    selector = Selector.open();
    channel.configureBlocking(false);
    key = channel.register(selector, 0);
  }

  @Override
  public void connect(SocketAddress address, int millisMax) throws IOException {
    if (!channel.connect(address)) {
      await(SelectionKey.OP_CONNECT, millisMax, "Connect timed out");
      channel.finishConnect();
    }
  }

  @Override
  public InputStream getInputStream() {
    return new InputStream() {
      @Override
      public int read() throws IOException {
        var one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
      }

      @Override
      public int read(byte[] to, int from, int length) throws IOException {
        return UninterruptibleSocket.this.read(to, from, length);
      }
    };
  }

  @Override
  public OutputStream getOutputStream() {
    return new OutputStream() {
      @Override
      public void write(int one) throws IOException {
        write(new byte[] {(byte) one}, 0, 1);
      }

      @Override
      public void write(byte[] bytes, int from, int length) throws IOException {
        UninterruptibleSocket.this.write(bytes, from, length);
      }
    };
  }

  private int read(byte[] to, int from, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    ByteBuffer room = ByteBuffer.wrap(to, from, Math.min(length, PIECE_BYTES_MAX));
    int count = hasAsked ? 0 : channel.read(room);
    hasAsked = false;
    while (count == 0) {
      await(SelectionKey.OP_READ, readMillisMax, "Read timed out");
      count = channel.read(room);
    }
    return count;
  }

  private void write(byte[] bytes, int from, int length) throws IOException {
    hasAsked = true;
    int end = from + length;
    for (int next = from; next < end; ) {
      int count =
          channel.write(ByteBuffer.wrap(bytes, next, Math.min(end - next, PIECE_BYTES_MAX)));
      if (count == 0) {
        await(SelectionKey.OP_WRITE, 0, "Write timed out");
      }
      next += count;
    }
  }

  /// @param timeoutMillis the timeout; 0 for no limit
  private void await(int operation, int millisMax, String late) throws IOException {
    if (key.interestOps() != operation) {
      key.interestOps(operation);
    }
    long begun = millisMax == 0 ? 0 : System.nanoTime();
    long left = millisMax;
    boolean wasInterrupted = false;
    try {
      while (selector.select(ready -> {}, left) == 0) {
        // clear the flag, or `select` would return immediately
        wasInterrupted |= Thread.interrupted();
        if (millisMax > 0) {
          left = millisMax - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun);
          if (left <= 0) {
            throw new SocketTimeoutException(late);
          }
        }
      }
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
    readMillisMax = millis;
  }

  @Override
  public int getSoTimeout() {
    return readMillisMax;
  }

  // This method and the following ones delegate to the channel. The TLS socket calls most of them.

  @Override
  public SocketChannel getChannel() {
    return channel;
  }

  @Override
  public void setTcpNoDelay(boolean on) throws SocketException {
    usual.setTcpNoDelay(on);
  }

  @Override
  public void setKeepAlive(boolean on) throws SocketException {
    usual.setKeepAlive(on);
  }

  @Override
  public int getSoLinger() throws SocketException {
    return usual.getSoLinger();
  }

  @Override
  public InetAddress getInetAddress() {
    return usual.getInetAddress();
  }

  @Override
  public int getPort() {
    return usual.getPort();
  }

  @Override
  public boolean isConnected() {
    return usual.isConnected();
  }

  @Override
  public boolean isClosed() {
    return usual.isClosed();
  }

  @Override
  public boolean isInputShutdown() {
    return usual.isInputShutdown();
  }

  @Override
  public boolean isOutputShutdown() {
    return usual.isOutputShutdown();
  }

  @Override
  public void shutdownInput() throws IOException {
    usual.shutdownInput();
  }

  @Override
  public void shutdownOutput() throws IOException {
    usual.shutdownOutput();
  }
}
