package dev.verdigris.postgres.wire;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Writes protocol messages to a client. They are buffered until they are [flushed][#flush] or the
/// buffer reaches a threshold.
public final class MessageWriter {
  /// The buffer size at which messages are sent without an explicit flush.
  static final int FLUSH_THRESHOLD_BYTES = 64 * 1024;

  /// The largest buffer that is retained. A buffer that grew for a larger message is released
  /// afterwards.
  private static final int RETAINED_BYTES = 2 * FLUSH_THRESHOLD_BYTES;

  /// Small, because each write statement has a writer for its rows, and most return none.
  private static final int INITIAL_BYTES = 64;

  private static final int NO_MESSAGE = -1;

  private final OutputStream out;
  private byte[] bytes = new byte[INITIAL_BYTES];
  private int size;
  private int messageStart = NO_MESSAGE;
  private boolean isAutoFlushSuspended;

  public MessageWriter(OutputStream out) {
    this.out = out;
  }

  /// Starts a message of this type. Everything written until [#end] belongs to it.
  public MessageWriter begin(char kind) {
    int8(kind);
    messageStart = size;
    return int32(0);
  }

  /// Ends the message, and sends the buffer if it has reached the threshold.
  public void end() throws IOException {
    int32At(messageStart, size - messageStart);
    messageStart = NO_MESSAGE;
    flushIfFull();
  }

  /// Buffers all output, regardless of its size, until [#resumeAutoFlush] is called.
  public void suspendAutoFlush() {
    isAutoFlushSuspended = true;
  }

  public void resumeAutoFlush() {
    isAutoFlushSuspended = false;
  }

  /// Sends the buffer if it has reached the threshold. Call only between messages.
  public void flushIfFull() throws IOException {
    if (size >= FLUSH_THRESHOLD_BYTES && !isAutoFlushSuspended) {
      send();
    }
  }

  /// Discards the unfinished message, if there is one.
  public void abandon() {
    if (messageStart != NO_MESSAGE) {
      size = messageStart - 1;
      messageStart = NO_MESSAGE;
    }
  }

  public MessageWriter int8(int value) {
    ensureCapacity(1);
    bytes[size++] = (byte) value;
    return this;
  }

  public MessageWriter int16(int value) {
    ensureCapacity(2);
    bytes[size++] = (byte) (value >> 8);
    bytes[size++] = (byte) value;
    return this;
  }

  public MessageWriter int32(int value) {
    ensureCapacity(4);
    size += 4;
    int32At(size - 4, value);
    return this;
  }

  public MessageWriter int64(long value) {
    return int32((int) (value >> 32)).int32((int) value);
  }

  public MessageWriter put(byte[] value) {
    return put(value, 0, value.length);
  }

  public MessageWriter put(byte[] value, int from, int length) {
    ensureCapacity(length);
    System.arraycopy(value, from, bytes, size, length);
    size += length;
    return this;
  }

  public MessageWriter put(MemorySegment value) {
    int length = Math.toIntExact(value.byteSize());
    ensureCapacity(length);
    MemorySegment.copy(value, ValueLayout.JAVA_BYTE, 0, bytes, size, length);
    size += length;
    return this;
  }

  /// Writes a zero-terminated string. Zero bytes inside it become spaces, because they would
  /// terminate it early.
  public MessageWriter string(String value) {
    return put(value.replace('\0', ' ').getBytes(StandardCharsets.UTF_8)).int8(0);
  }

  /// Returns the offset of the next byte, for use with [#lengthFrom].
  public int mark() {
    return size;
  }

  /// Fills the four bytes at a [#mark] with the number of bytes that follow them.
  public void lengthFrom(int mark) {
    int32At(mark, size - mark - 4);
  }

  /// Sends all buffered messages.
  public void flush() throws IOException {
    send();
    out.flush();
  }

  private void send() throws IOException {
    out.write(bytes, 0, size);
    size = 0;
    if (bytes.length > RETAINED_BYTES) {
      bytes = new byte[RETAINED_BYTES];
    }
  }

  private void int32At(int index, int value) {
    bytes[index] = (byte) (value >> 24);
    bytes[index + 1] = (byte) (value >> 16);
    bytes[index + 2] = (byte) (value >> 8);
    bytes[index + 3] = (byte) value;
  }

  private void ensureCapacity(int more) {
    int needed = Math.addExact(size, more);
    if (needed > bytes.length) {
      int doubled = (int) Math.min(2L * bytes.length, Integer.MAX_VALUE - 8);
      bytes = Arrays.copyOf(bytes, Math.max(needed, doubled));
    }
  }
}
