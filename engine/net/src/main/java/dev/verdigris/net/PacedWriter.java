package dev.verdigris.net;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.quic.DefaultQuicStreamFrame;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.util.concurrent.Future;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/// Writes bulk data to one stream in order, in the slices and at the times that the connection's [BulkPacer]
/// allows. The stream's owner limits the queue. Confined to the stream's event loop.
final class PacedWriter {
  /// Notified when QUIC has accepted or rejected a slice.
  @FunctionalInterface
  interface Listener {
    /// @param isLast whether the slice ends its buffer
    void onWritten(int bytes, boolean isLast, Future<?> outcome);
  }

  private record Write(ByteBuf bytes, boolean fin, Listener listener) {}

  private final QuicStreamChannel stream;
  private final ArrayDeque<Write> writes = new ArrayDeque<>();

  /// Whether a slice is being written, or waits for its turn.
  private boolean isBusy;

  PacedWriter(QuicStreamChannel stream) {
    this.stream = stream;
  }

  /// Takes over the buffer.
  ///
  /// @param fin whether the stream ends with it
  void write(ByteBuf bytes, boolean fin, Listener listener) {
    writes.add(new Write(bytes, fin, listener));
    if (!isBusy) {
      drain();
    }
  }

  private void drain() {
    isBusy = true;
    BulkPacer pacer = BulkPacer.of(stream.parent());
    while (!writes.isEmpty()) {
      int left = writes.element().bytes().readableBytes();
      // A closed stream rejects the rest at once, which releases it.
      int bytes = stream.isActive() ? Math.min(left, pacer.nextSliceBytes()) : left;
      long delayNanos = stream.isActive() ? pacer.reserve(bytes) : 0;
      if (delayNanos > 0) {
        var _ =
            stream
                .eventLoop()
                .schedule(() -> drainAfter(writeSlice(bytes)), delayNanos, TimeUnit.NANOSECONDS);
        return;
      }
      Future<?> written = writeSlice(bytes);
      if (!written.isDone()) {
        drainAfter(written);
        return;
      }
    }
    isBusy = false;
  }

  /// Slices that wait for QUIC's congestion window would later leave unpaced, so at most one does.
  private void drainAfter(Future<?> written) {
    var _ = written.addListener(_ -> drain());
  }

  private Future<?> writeSlice(int bytes) {
    Write next = writes.element();
    boolean isLast = bytes == next.bytes().readableBytes();
    ByteBuf slice = isLast ? writes.remove().bytes() : next.bytes().readRetainedSlice(bytes);
    return stream
        .writeAndFlush(new DefaultQuicStreamFrame(slice, isLast && next.fin()))
        .addListener(outcome -> next.listener().onWritten(bytes, isLast, outcome));
  }
}
