package dev.verdigris.net;

import dev.verdigris.net.MalformedFrameException.Reason;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamFrame;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Connects one QUIC stream between an event loop, which must not block, and a thread that may.
///
/// The two share a small buffer under `lock`. When receiving, the loop reads from QUIC only while
/// the buffer is below its limit, so a slow reader closes the flow-control window and eventually
/// blocks the peer's writer. When sending, `write` waits until QUIC has accepted enough of the
/// earlier data.
///
/// An empty frame marks the end of a direction. It is sent in the same QUIC frame as FIN, because
/// the library has been seen to lose separate FIN events.
///
/// The library releases a stream only after the peer's FIN was read. So a stream that is closed
/// after [#finish] waits for the peer's FIN, for at most [TransportTimes#idleTimeout].
@SuppressWarnings("FutureReturnValueIgnored") // a failure also closes the channel
final class QuicBiStream extends ChannelInboundHandlerAdapter implements BiStream {
  private static final byte[] END = {};

  /// A larger frame counts as buffered until the next call of [#read], so nothing is read ahead
  /// while the caller processes it.
  private static final int READ_AHEAD_FRAME_BYTES_MAX = 2 << 20;

  private final TransportContext context;
  private final InetSocketAddress remote;

  // Confined to the event loop.
  private final FrameReader reader;
  private boolean hasReadFin;
  private boolean hasRejectedFrame;
  private boolean lingering;
  private @Nullable PacedWriter writer;

  /// Written only by the event loop.
  private volatile long lastArrivalNanos = System.nanoTime();

  private volatile IntPredicate admission = _ -> true;
  private volatile IntPredicate filter = _ -> true;

  // Set once by the event loop, before the stream is published.
  private @Nullable QuicStreamChannel channel;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  // Guarded by `lock`.
  private final ArrayDeque<byte[]> received = new ArrayDeque<>();
  private int receivedBytes;
  private int heldBytes;
  private boolean readingPaused;
  private boolean peerFinished;
  private boolean finished;
  private int unsentBytes;
  private @Nullable String failure;

  QuicBiStream(TransportContext context, InetSocketAddress remote, ByteBudget budget) {
    this.context = context;
    this.remote = remote;
    this.reader = new FrameReader(context.limits().biFrameBytes(), budget, this::admit);
  }

  @Override
  public void write(byte[] frame, Duration timeout) throws IOException, InterruptedException {
    if (frame.length == 0 || frame.length > context.limits().biFrameBytes()) {
      throw new IllegalArgumentException(
          "the frame is empty or too large: " + frame.length + " bytes");
    }
    long nanos = timeout.toNanos();
    lock.lockInterruptibly();
    try {
      if (finished) {
        throw new IllegalStateException("cannot write after finish()");
      }
      while (failure == null && !canQueue(frame.length)) {
        if (nanos <= 0) {
          throw new SocketTimeoutException(remote + " accepted no data for " + timeout);
        }
        int before = unsentBytes;
        nanos = changed.awaitNanos(nanos);
        nanos = unsentBytes < before ? timeout.toNanos() : nanos;
      }
      if (failure != null) {
        throw new IOException(failure);
      }
      unsentBytes += FrameReader.PREFIX_BYTES + frame.length;
    } finally {
      lock.unlock();
    }
    onLoop(() -> send(frame, false));
  }

  @Override
  public byte @Nullable [] read(Duration timeout) throws IOException, InterruptedException {
    long nanos = timeout.toNanos();
    lock.lockInterruptibly();
    try {
      releaseReceived(heldBytes);
      heldBytes = 0;
      while (received.isEmpty()) {
        if (peerFinished) {
          return null;
        }
        if (failure != null) {
          throw new IOException(failure);
        }
        if (nanos <= 0) {
          throw new SocketTimeoutException("no data from " + remote + " for " + timeout);
        }
        nanos = changed.awaitNanos(nanos);
      }
      byte[] frame = received.remove();
      heldBytes = frame.length > READ_AHEAD_FRAME_BYTES_MAX ? frame.length : 0;
      releaseReceived(frame.length - heldBytes);
      return frame;
    } finally {
      lock.unlock();
    }
  }

  private void releaseReceived(int bytes) {
    receivedBytes -= bytes;
    if (readingPaused && receivedBytes < context.limits().biBufferedBytes()) {
      readingPaused = false;
      onLoop(() -> channel().read());
    }
  }

  @Override
  public Duration silence() {
    return Duration.ofNanos(System.nanoTime() - lastArrivalNanos);
  }

  @Override
  public void setFrameAdmission(IntPredicate next) {
    admission = next;
  }

  @Override
  public void setFrameFilter(IntPredicate next) {
    filter = next;
  }

  @Override
  public boolean acceptsCompression() {
    return TlsContexts.acceptsCompression(channel().parent());
  }

  @Override
  public void finish() {
    lock.lock();
    try {
      if (finished || failure != null) {
        return;
      }
      finished = true;
      unsentBytes += FrameReader.PREFIX_BYTES;
    } finally {
      lock.unlock();
    }
    onLoop(() -> send(END, true));
  }

  @Override
  public void reset() {
    abort("the stream was reset by this node", CloseCode.ABANDONED);
  }

  @Override
  public void reject(MalformedFrameException reason) {
    context.reportMalformed(remote, reason);
    abort("malformed: " + reason.getMessage(), CloseCode.MALFORMED);
  }

  @Override
  public void close() {
    boolean isOutputOpen;
    lock.lock();
    try {
      isOutputOpen = !finished;
    } finally {
      lock.unlock();
    }
    if (isOutputOpen) {
      abort("the stream was closed by this node", CloseCode.ABANDONED);
    } else {
      onLoop(this::linger);
    }
  }

  // The remaining methods run on the event loop.

  /// Returns whether the library can release the stream once it is closed.
  boolean hasReadFin() {
    return hasReadFin;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    var stream = (QuicStreamChannel) ctx.channel();
    stream.config().setReadFrames(true).setAllowHalfClosure(true).setAutoRead(false);
    channel = stream;
  }

  @Override
  public void channelActive(ChannelHandlerContext ctx) {
    ctx.read();
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    var quicFrame = (QuicStreamFrame) message;
    hasReadFin |= quicFrame.hasFin();
    lastArrivalNanos = System.nanoTime();
    try {
      reader.read(quicFrame.content(), this::onFrame);
      if (hasRejectedFrame) {
        abort("this node has no memory for a frame", CloseCode.ABANDONED);
      } else if (quicFrame.hasFin() && !peerFinished()) {
        throw new MalformedFrameException(
            Reason.TRUNCATED, "bidirectional stream ended without an end marker");
      }
    } catch (MalformedFrameException reason) {
      reject(reason);
    } finally {
      quicFrame.release();
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) {
    boolean more;
    lock.lock();
    try {
      more = receivedBytes < context.limits().biBufferedBytes();
      readingPaused = !more;
    } finally {
      lock.unlock();
    }
    if (more) {
      ctx.read();
    } else if (lingering && !peerFinished()) {
      reset();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    reader.discard();
    fail("the stream to " + remote + " is closed");
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    fail("the stream to " + remote + " failed: " + FailureReason.of(cause));
    ctx.close();
  }

  /// No frame may be delivered after one that was not admitted.
  private boolean admit(int frameBytes) {
    if (!filter.test(frameBytes)) {
      return false;
    }
    hasRejectedFrame = hasRejectedFrame || !admission.test(frameBytes);
    return !hasRejectedFrame;
  }

  private void onFrame(byte[] frame) throws MalformedFrameException {
    lock.lock();
    try {
      if (peerFinished) {
        throw new MalformedFrameException(Reason.TRUNCATED, "frame after the end marker");
      }
      if (frame.length == 0) {
        peerFinished = true;
      } else {
        received.add(frame);
        receivedBytes += frame.length;
      }
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /// The library closes a stream when both FINs have been delivered. The local FIN is never
  /// delivered if the peer has stopped reading, and the library does not always report that.
  ///
  /// A stream whose receive buffer is full is reset, because it would never read the peer's FIN.
  private void linger() {
    lingering = true;
    lock.lock();
    try {
      if (readingPaused && !peerFinished) {
        reset();
        return;
      }
    } finally {
      lock.unlock();
    }
    var stream = channel();
    Future<?> end =
        stream
            .eventLoop()
            .schedule(this::reset, context.times().idleTimeout().toNanos(), TimeUnit.NANOSECONDS);
    stream.closeFuture().addListener(_ -> end.cancel(false));
  }

  private void send(byte[] frame, boolean fin) {
    var stream = channel();
    var buffer = stream.alloc().directBuffer(FrameReader.PREFIX_BYTES + frame.length);
    buffer.writeInt(frame.length).writeBytes(frame);
    if (writer == null) {
      writer = new PacedWriter(stream);
    }
    writer.write(buffer, fin, (bytes, _, written) -> onWritten(bytes, written));
  }

  private void onWritten(int bytes, Future<?> written) {
    lock.lock();
    try {
      unsentBytes -= bytes;
      if (!written.isSuccess() && failure == null) {
        failure = "the stream to " + remote + " accepts no more data: " + written.cause();
      }
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  private boolean canQueue(int bytes) {
    return unsentBytes == 0 || unsentBytes + bytes <= context.limits().biBufferedBytes();
  }

  private boolean peerFinished() {
    lock.lock();
    try {
      return peerFinished;
    } finally {
      lock.unlock();
    }
  }

  private void fail(String reason) {
    lock.lock();
    try {
      if (failure == null) {
        failure = reason;
      }
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  private void abort(String reason, int code) {
    fail(reason);
    onLoop(
        () -> channel().shutdown(code, channel().newPromise()).addListener(_ -> channel().close()));
  }

  private void onLoop(Runnable action) {
    var loop = channel().eventLoop();
    if (loop.isShuttingDown()) {
      fail("the transport is closed");
    } else if (loop.inEventLoop()) {
      action.run();
    } else {
      loop.execute(action);
    }
  }

  private QuicStreamChannel channel() {
    if (channel == null) {
      throw new IllegalStateException("the stream has no channel yet");
    }
    return channel;
  }
}
