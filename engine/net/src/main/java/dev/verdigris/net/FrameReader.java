package dev.verdigris.net;

import dev.verdigris.net.MalformedFrameException.Reason;
import io.netty.buffer.ByteBuf;
import java.util.Arrays;
import java.util.function.IntPredicate;

/// Splits a stream into frames, each a four-byte big-endian length followed by that many bytes.
///
/// It allocates memory as bytes arrive, not as the length prefix announces. Confined to an event
/// loop.
final class FrameReader {
  /// The size of the length prefix.
  static final int PREFIX_BYTES = 4;

  private static final int INITIAL_CAPACITY_BYTES = 4_096;
  private static final byte[] EMPTY = {};

  /// Receives one frame, which may be empty.
  interface Sink {
    void frame(byte[] frame) throws MalformedFrameException;
  }

  private final int frameBytesMax;
  private final ByteBudget budget;
  private final IntPredicate filter;
  private boolean skipping;
  private int prefix;
  private int prefixBytes;
  private int length;
  private byte[] body = EMPTY;
  private int filled;

  /// @param filter receives the size of each frame, and returns false to skip the frame
  FrameReader(int frameBytesMax, ByteBudget budget, IntPredicate filter) {
    this.filter = filter;
    this.frameBytesMax = frameBytesMax;
    this.budget = budget;
  }

  /// Reads all of `in`. After an exception only [#discard] may be called.
  void read(ByteBuf in, Sink sink) throws MalformedFrameException {
    while (in.isReadable()) {
      if (prefixBytes < PREFIX_BYTES) {
        prefix = prefix << 8 | in.readUnsignedByte();
        prefixBytes++;
        if (prefixBytes == PREFIX_BYTES) {
          begin();
        }
      } else {
        fill(in);
      }
      if (prefixBytes == PREFIX_BYTES && filled == length) {
        if (skipping) {
          discard();
        } else {
          sink.frame(complete());
        }
      }
    }
  }

  /// Returns whether a frame has been partially read.
  boolean isInsideFrame() {
    return prefixBytes > 0;
  }

  /// Discards a partially read frame and returns its memory to the budget.
  void discard() {
    budget.release(body.length);
    body = EMPTY;
    filled = 0;
    prefix = 0;
    prefixBytes = 0;
  }

  private void begin() throws MalformedFrameException {
    if (prefix < 0 || prefix > frameBytesMax) {
      throw new MalformedFrameException(
          Reason.OVERSIZED,
          "frame of " + Integer.toUnsignedString(prefix) + " bytes, limit " + frameBytesMax);
    }
    length = prefix;
    skipping = !filter.test(length);
  }

  private void fill(ByteBuf in) throws MalformedFrameException {
    int arriving = Math.min(in.readableBytes(), length - filled);
    if (skipping) {
      in.skipBytes(arriving);
      filled += arriving;
      return;
    }
    if (filled + arriving > body.length) {
      int doubled = Math.max(2 * body.length, INITIAL_CAPACITY_BYTES);
      grow(Math.min(length, Math.max(doubled, filled + arriving)));
    }
    in.readBytes(body, filled, arriving);
    filled += arriving;
  }

  private void grow(int capacity) throws MalformedFrameException {
    if (!budget.tryReserve(capacity - body.length)) {
      throw new MalformedFrameException(
          Reason.OVER_BUDGET, "partially received frames exceed the connection's memory limit");
    }
    body = Arrays.copyOf(body, capacity);
  }

  private byte[] complete() {
    byte[] frame = body.length == length ? body : Arrays.copyOf(body, length);
    discard();
    return frame;
  }
}
