package dev.verdigris.postgres.wire;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Reads a client's protocol messages and their fields sequentially.
public final class MessageReader {
  /// The largest buffer that is retained. A buffer that grew for a larger message is released
  /// afterwards.
  private static final int RETAINED_BYTES = 64 * 1024;

  private static final int LENGTH_BYTES = 4;

  /// The most bytes that [#hasEnded] reads ahead.
  private static final int LOOKAHEAD_BYTES = 512;

  /// Decides whether the node has the memory for a large message.
  @FunctionalInterface
  public interface Admission {
    /// @return null to receive the message, or the reason to discard it
    @Nullable String admit(char kind, int length);
  }

  private final InputStream in;
  private Admission admission = (_, _) -> null;

  /// The bytes that [#hasEnded] has read and that belong after `filled`.
  private final ByteBuffer lookahead = ByteBuffer.allocate(LOOKAHEAD_BYTES);

  private byte[] bytes = new byte[8 * 1024];

  /// The offset of the current message's next byte. `end` is the offset just after the message.
  private int at;

  private int end;

  /// The offset just after the last byte received.
  private int filled;

  public MessageReader(InputStream in) {
    this.in = in;
  }

  /// Sets the check for each large message that has yet to be received.
  public void setAdmission(Admission check) {
    admission = check;
  }

  /// Waits for the next message, skipping any unread part of the current one.
  ///
  /// @return the message type, or 0 if the client has closed the connection
  /// @throws ProtocolViolationException if the message, including its length field, exceeds
  ///     `bytesMax`
  /// @throws MessageDiscardedException if the [Admission] rejected the message
  public char next(int bytesMax) throws IOException {
    skipCurrentMessage();
    if (!fill(1 + LENGTH_BYTES)) {
      return 0;
    }
    char kind = (char) (bytes[at++] & 0xff);
    int length = int32At(at);
    String rejection =
        length > RETAINED_BYTES && length <= bytesMax && length > filled - at
            ? admission.admit(kind, length)
            : null;
    if (rejection != null) {
      discard(length);
      throw new MessageDiscardedException(kind, rejection);
    }
    begin(bytesMax);
    return kind;
  }

  /// Skips `length` bytes without enlarging the buffer.
  private void discard(int length) throws IOException {
    for (int left = length; left > 0; ) {
      if (!fill(1)) {
        throw new ProtocolViolationException(
            "the connection was closed in the middle of a message");
      }
      int count = Math.min(left, filled - at);
      at += count;
      left -= count;
    }
    end = at;
  }

  /// Like [#next], for startup messages, which have no type byte.
  ///
  /// @return false if the client has closed the connection
  public boolean nextStartupMessage(int bytesMax) throws IOException {
    skipCurrentMessage();
    if (!fill(LENGTH_BYTES)) {
      return false;
    }
    begin(bytesMax);
    return true;
  }

  private void begin(int bytesMax) throws IOException {
    int length = int32At(at);
    if (length < LENGTH_BYTES) {
      throw new ProtocolViolationException("invalid message length " + length);
    }
    if (length > bytesMax) {
      throw new ProtocolViolationException(
          "message length "
              + Integer.toUnsignedString(length)
              + " exceeds the limit of "
              + bytesMax
              + " bytes");
    }
    if (!fill(length)) {
      throw new ProtocolViolationException("the connection was closed in the middle of a message");
    }
    end = at + length;
    at += LENGTH_BYTES;
  }

  private void skipCurrentMessage() {
    at = end;
    if (at == filled) {
      at = 0;
      end = 0;
      filled = 0;
      if (bytes.length > RETAINED_BYTES) {
        bytes = new byte[RETAINED_BYTES];
      }
    }
  }

  /// Reads until at least `count` bytes are buffered from `at`. Returns false if the stream ends
  /// first.
  private boolean fill(int count) throws IOException {
    if (filled - at >= count) {
      return true;
    }
    if (bytes.length - at < count) {
      byte[] target =
          bytes.length < count
              ? new byte[Math.max(count, (int) Math.min(2L * bytes.length, 1 << 30))]
              : bytes;
      System.arraycopy(bytes, at, target, 0, filled - at);
      bytes = target;
      filled -= at;
      at = 0;
    }
    while (filled - at < count) {
      int read = read(bytes.length - filled);
      if (read < 0) {
        return false;
      }
      filled += read;
    }
    return true;
  }

  private int read(int bytesMax) throws IOException {
    if (lookahead.position() == 0) {
      return in.read(bytes, filled, bytesMax);
    }
    int count = Math.min(bytesMax, lookahead.flip().remaining());
    lookahead.get(bytes, filled, count).compact();
    return count;
  }

  /// Reads ahead to find out whether the client has closed the connection. Another thread may
  /// meanwhile read the messages that are fully buffered. The stream must have a short timeout.
  ///
  /// @return false if that is unknown because the client has sent further messages
  public boolean hasEnded() {
    try {
      while (lookahead.hasRemaining()) {
        int read = in.read(lookahead.array(), lookahead.position(), lookahead.remaining());
        if (read < 0) {
          return true;
        }
        lookahead.position(lookahead.position() + read);
      }
      return false;
    } catch (InterruptedIOException _) {
      return false;
    } catch (IOException _) {
      return true;
    }
  }

  /// Returns whether data beyond the current message has been received.
  public boolean hasMore() {
    return filled > end;
  }

  /// Returns whether the next message has started to arrive and has this type.
  public boolean isNext(char kind) {
    return filled > end && bytes[end] == kind;
  }

  /// Returns the type of the next message if it is fully buffered, and 0 otherwise.
  public char peekBufferedType() {
    boolean isComplete =
        filled - end > LENGTH_BYTES
            && Integer.compareUnsigned(int32At(end + 1), filled - end - 1) <= 0;
    return isComplete ? (char) (bytes[end] & 0xff) : 0;
  }

  /// Returns the first string of the next message, which must be [fully
  /// buffered][#peekBufferedType]; null if it has none.
  public @Nullable String peekString() {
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
    return int32At(at - 4);
  }

  private int int32At(int index) {
    return bytes[index] << 24
        | (bytes[index + 1] & 0xff) << 16
        | (bytes[index + 2] & 0xff) << 8
        | bytes[index + 3] & 0xff;
  }

  /// Reads a zero-terminated string.
  ///
  /// @throws CharacterCodingException if it is not valid UTF-8
  public String string() throws CharacterCodingException {
    int zero = at;
    while (zero < end && bytes[zero] != 0) {
      zero++;
    }
    if (zero == end) {
      throw new ProtocolViolationException(
          "invalid string in message: the terminating zero byte is missing");
    }
    int start = at;
    at = zero + 1;
    String text = new String(bytes, start, zero - start, StandardCharsets.UTF_8);
    // either sent by the client or substituted for malformed input
    if (text.indexOf('\uFFFD') >= 0) {
      StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes, start, zero - start));
    }
    return text;
  }

  /// Reads the rest of the message.
  public byte[] rest() {
    byte[] rest = Arrays.copyOfRange(bytes, at, end);
    at = end;
    return rest;
  }

  public int remaining() {
    return end - at;
  }

  /// Returns the buffer that holds the unread bytes at [#position]. It is valid until the next
  /// message is read.
  public byte[] array() {
    return bytes;
  }

  public int position() {
    return at;
  }

  /// Skips `count` bytes of the message.
  public void skip(int count) {
    require(count);
    at += count;
  }

  private void require(int count) {
    if (count < 0 || end - at < count) {
      throw new ProtocolViolationException("insufficient data left in message");
    }
  }
}
