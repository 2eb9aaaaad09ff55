package dev.verdigris.postgres.wire;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Messages on their way to a client. They gather here until they are [flushed][#flush] or are
/// many.
public final class Outgoing {
  /// What gathers before it is sent without being asked for.
  static final int GATHERED_BYTES_MAX = 64 * 1024;

  /// Room that is kept; a larger message gives its own back.
  private static final int KEPT_BYTES = 2 * GATHERED_BYTES_MAX;

  private static final int NO_MESSAGE = -1;

  private final OutputStream out;
  private byte[] bytes = new byte[8 * 1024];
  private int size;
  private int begun = NO_MESSAGE;
  private boolean isHeld;

  public Outgoing(OutputStream out) {
    this.out = out;
  }

  /// Begins a message of this kind, to which all that follows belongs until [#end].
  public Outgoing begin(char kind) {
    int8(kind);
    begun = size;
    return int32(0);
  }

  /// Ends a message, and sends what has gathered if that is much.
  public void end() throws IOException {
    int32At(begun, size - begun);
    begun = NO_MESSAGE;
    flushIfMany();
  }

  /// Has everything gather, however much it is, until [#release].
  public void hold() {
    isHeld = true;
  }

  public void release() {
    isHeld = false;
  }

  /// Sends what has gathered if that is much. Between two messages.
  public void flushIfMany() throws IOException {
    if (size >= GATHERED_BYTES_MAX && !isHeld) {
      send();
    }
  }

  /// Takes back the message that was begun and not ended, if there is one.
  public void abandon() {
    if (begun != NO_MESSAGE) {
      size = begun - 1;
      begun = NO_MESSAGE;
    }
  }

  public Outgoing int8(int value) {
    room(1);
    bytes[size++] = (byte) value;
    return this;
  }

  public Outgoing int16(int value) {
    room(2);
    bytes[size++] = (byte) (value >> 8);
    bytes[size++] = (byte) value;
    return this;
  }

  public Outgoing int32(int value) {
    room(4);
    size += 4;
    int32At(size - 4, value);
    return this;
  }

  public Outgoing int64(long value) {
    return int32((int) (value >> 32)).int32((int) value);
  }

  public Outgoing put(byte[] value) {
    return put(value, 0, value.length);
  }

  public Outgoing put(byte[] value, int from, int length) {
    room(length);
    System.arraycopy(value, from, bytes, size, length);
    size += length;
    return this;
  }

  public Outgoing put(MemorySegment value) {
    int length = Math.toIntExact(value.byteSize());
    room(length);
    MemorySegment.copy(value, ValueLayout.JAVA_BYTE, 0, bytes, size, length);
    size += length;
    return this;
  }

  /// A text that ends with a zero byte, as names do. One within it would end it early.
  public Outgoing string(String value) {
    return put(value.replace('\0', ' ').getBytes(StandardCharsets.UTF_8)).int8(0);
  }

  /// Where the next byte will be, for [#lengthFrom].
  public int mark() {
    return size;
  }

  /// Writes, into the four bytes at a [#mark], how many bytes stand behind them.
  public void lengthFrom(int mark) {
    int32At(mark, size - mark - 4);
  }

  /// Sends all that has gathered.
  public void flush() throws IOException {
    send();
    out.flush();
  }

  private void send() throws IOException {
    out.write(bytes, 0, size);
    size = 0;
    if (bytes.length > KEPT_BYTES) {
      bytes = new byte[KEPT_BYTES];
    }
  }

  private void int32At(int index, int value) {
    bytes[index] = (byte) (value >> 24);
    bytes[index + 1] = (byte) (value >> 16);
    bytes[index + 2] = (byte) (value >> 8);
    bytes[index + 3] = (byte) value;
  }

  private void room(int more) {
    int needed = Math.addExact(size, more);
    if (needed > bytes.length) {
      int doubled = (int) Math.min(2L * bytes.length, Integer.MAX_VALUE - 8);
      bytes = Arrays.copyOf(bytes, Math.max(needed, doubled));
    }
  }
}
