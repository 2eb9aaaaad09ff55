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

/// The socket of a channel, which stays open when a platform thread that waits on it is
/// interrupted: so does every socket without a channel, but those cannot be looked at without
/// waiting. Whoever cleans up after an interruption can still write.
///
/// For one thread at a time, which must not be virtual: in older Javas it would keep its carrier.
final class UninterruptibleSocket extends Socket {
  /// The JDK copies what is read and written into memory of its own, which it keeps per thread.
  private static final int PIECE_BYTES_MAX = 128 * 1024;

  private final SocketChannel channel;
  private final Socket usual;
  private final Selector selector;
  private final SelectionKey key;
  private int readMillisMax;

  /// Then the answer cannot be here yet: there is no use in looking for it.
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

  /// @param millisMax 0 for no limit
  private void await(int operation, int millisMax, String late) throws IOException {
    if (key.interestOps() != operation) {
      key.interestOps(operation);
    }
    long begun = millisMax == 0 ? 0 : System.nanoTime();
    long left = millisMax;
    boolean wasInterrupted = false;
    try {
      while (selector.select(ready -> {}, left) == 0) {
        wasInterrupted |= Thread.interrupted(); // else there would be no more waiting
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

  // What follows is as the channel has it. TLS asks for most of it.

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
