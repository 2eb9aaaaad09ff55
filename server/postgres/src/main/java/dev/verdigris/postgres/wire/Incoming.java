package dev.verdigris.postgres.wire;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Messages from a client, one after the other, read from their beginning.
public final class Incoming {
  /// Room that is kept; a larger message gives its own back.
  private static final int KEPT_BYTES = 64 * 1024;

  private static final int LENGTH_BYTES = 4;

  private final InputStream in;
  private byte[] bytes = new byte[8 * 1024];

  /// The next byte of the message, and the one behind it.
  private int at;

  private int end;

  /// What stands behind this has not come yet.
  private int filled;

  public Incoming(InputStream in) {
    this.in = in;
  }

  /// Waits for the next message, wherever the last one was left.
  ///
  /// @return its kind, or 0 if the client has closed the connection
  /// @throws ProtocolViolation if it is longer than `bytesMax`, its length included
  public char next(int bytesMax) throws IOException {
    leave();
    if (!has(1 + LENGTH_BYTES)) {
      return 0;
    }
    char kind = (char) (bytes[at++] & 0xff);
    begin(bytesMax);
    return kind;
  }

  /// As [#next], of the messages without a kind that connections begin with.
  ///
  /// @return false if the client has closed the connection
  public boolean nextOfStart(int bytesMax) throws IOException {
    leave();
    if (!has(LENGTH_BYTES)) {
      return false;
    }
    begin(bytesMax);
    return true;
  }

  private void begin(int bytesMax) throws IOException {
    int length = numberAt(at);
    if (length < LENGTH_BYTES) {
      throw new ProtocolViolation("invalid message length " + length);
    }
    if (length > bytesMax) {
      throw new ProtocolViolation(
          "a message of "
              + Integer.toUnsignedString(length)
              + " bytes is longer than the "
              + bytesMax
              + " that are taken");
    }
    if (!has(length)) {
      throw new ProtocolViolation("the connection ended within a message");
    }
    end = at + length;
    at += LENGTH_BYTES;
  }

  private void leave() {
    at = end;
    if (at == filled) {
      at = 0;
      end = 0;
      filled = 0;
      if (bytes.length > KEPT_BYTES) {
        bytes = new byte[KEPT_BYTES];
      }
    }
  }

  /// Has at least `count` bytes from `at` on; false if the stream ends before.
  private boolean has(int count) throws IOException {
    if (filled - at >= count) {
      return true;
    }
    if (bytes.length - at < count) {
      byte[] room =
          bytes.length < count
              ? new byte[Math.max(count, (int) Math.min(2L * bytes.length, 1 << 30))]
              : bytes;
      System.arraycopy(bytes, at, room, 0, filled - at);
      bytes = room;
      filled -= at;
      at = 0;
    }
    while (filled - at < count) {
      int read = in.read(bytes, filled, bytes.length - filled);
      if (read < 0) {
        return false;
      }
      filled += read;
    }
    return true;
  }

  /// Whether a message has come that is not read yet.
  public boolean hasMore() {
    return filled > end;
  }

  /// Whether the next message has begun to come and is of this kind.
  public boolean isNext(char kind) {
    return filled > end && bytes[end] == kind;
  }

  /// The kind of the next message if all of it is here; else 0.
  public char nextWhole() {
    boolean isWhole =
        filled - end > LENGTH_BYTES
            && Integer.compareUnsigned(numberAt(end + 1), filled - end - 1) <= 0;
    return isWhole ? (char) (bytes[end] & 0xff) : 0;
  }

  /// The text that the next message begins with, which is [whole][#nextWhole]; null if it begins
  /// with none.
  public @Nullable String nextString() {
    int start = end + 1 + LENGTH_BYTES;
    for (int zero = start; zero < filled; zero++) {
      if (bytes[zero] == 0) {
        return new String(bytes, start, zero - start, StandardCharsets.UTF_8);
      }
    }
    return null;
  }

  public int int8() {
    require(1);
    return bytes[at++];
  }

  public int int16() {
    require(2);
    at += 2;
    return bytes[at - 2] << 8 | bytes[at - 1] & 0xff;
  }

  public int int32() {
    require(4);
    at += 4;
    return numberAt(at - 4);
  }

  private int numberAt(int index) {
    return bytes[index] << 24
        | (bytes[index + 1] & 0xff) << 16
        | (bytes[index + 2] & 0xff) << 8
        | bytes[index + 3] & 0xff;
  }

  /// A text that a zero byte ends.
  ///
  /// @throws CharacterCodingException if it is not UTF-8
  public String string() throws CharacterCodingException {
    int zero = at;
    while (zero < end && bytes[zero] != 0) {
      zero++;
    }
    if (zero == end) {
      throw new ProtocolViolation("a text without an end");
    }
    int start = at;
    at = zero + 1;
    String text = new String(bytes, start, zero - start, StandardCharsets.UTF_8);
    if (text.indexOf('\uFFFD') >= 0) { // sent, or made of what is none
      StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes, start, zero - start));
    }
    return text;
  }

  /// The rest of the message.
  public byte[] rest() {
    byte[] rest = Arrays.copyOfRange(bytes, at, end);
    at = end;
    return rest;
  }

  public int remaining() {
    return end - at;
  }

  /// Where the next bytes stand, at [#position], until the next message is read.
  public byte[] array() {
    return bytes;
  }

  public int position() {
    return at;
  }

  /// Passes over as many bytes of the message.
  public void skip(int count) {
    require(count);
    at += count;
  }

  private void require(int count) {
    if (count < 0 || end - at < count) {
      throw new ProtocolViolation("a message that ends too early");
    }
  }
}
