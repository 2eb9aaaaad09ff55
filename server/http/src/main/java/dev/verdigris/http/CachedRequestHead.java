package dev.verdigris.http;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The bytes of a head that Netty has parsed, with what they mean. A client sends them again and
/// again, with other digits for the length of the body.
///
/// This is no parser: what differs in any other byte is left to the one there is.
final class CachedRequestHead {
  /// Longer heads are not remembered.
  static final int BYTES_MAX = 1024;

  private static final int BODY_BYTES_MAX = RequestMemory.SMALL_BODY_BYTES_MAX;
  private static final int DIGITS_MAX = String.valueOf(BODY_BYTES_MAX).length();
  private static final String LENGTH = "\r\ncontent-length: ";

  private final RequestHead head;
  private final byte[] beforeDigits;
  private final byte[] afterDigits;

  private CachedRequestHead(RequestHead head, byte[] beforeDigits, byte[] afterDigits) {
    this.head = head;
    this.beforeDigits = beforeDigits;
    this.afterDigits = afterDigits;
  }

  /// @param parsed well-formed, and so with one length at most and no other framing beside it
  /// @param bytes all that it was made of
  /// @return null unless a length, plainly written, is all there is to know of how the body comes
  static @Nullable CachedRequestHead of(HttpRequest parsed, byte[] bytes) {
    if (!parsed.protocolVersion().equals(HttpVersion.HTTP_1_1)
        || parsed.headers().contains(HttpHeaderNames.TRANSFER_ENCODING)
        || parsed.headers().contains(HttpHeaderNames.EXPECT)) {
      return null;
    }
    String digits = String.valueOf(HttpUtil.getContentLength(parsed, -1L));
    int line =
        new String(bytes, StandardCharsets.US_ASCII)
            .toLowerCase(Locale.ROOT)
            .indexOf(LENGTH + digits + "\r\n");
    int first = line + LENGTH.length();
    return line < 0
        ? null
        : new CachedRequestHead(
            RequestHead.of(parsed),
            Arrays.copyOf(bytes, first),
            Arrays.copyOfRange(bytes, first + digits.length(), bytes.length));
  }

  /// Reads the next request if it has this head and a small body, all of which is there.
  ///
  /// @return null if not; nothing is read then
  @Nullable WholeRequest read(ByteBuf in) {
    var seen =
        new byte
            [Math.min(in.readableBytes(), beforeDigits.length + DIGITS_MAX + afterDigits.length)];
    in.getBytes(in.readerIndex(), seen);
    int at = beforeDigits.length;
    int length = 0;
    for (; at + afterDigits.length < seen.length && seen[at] >= '0' && seen[at] <= '9'; at++) {
      length = 10 * length + seen[at] - '0';
    }
    int headBytes = at + afterDigits.length;
    if (at == beforeDigits.length
        || length > BODY_BYTES_MAX
        || headBytes + length > in.readableBytes()
        || (difference(beforeDigits, seen, 0) | difference(afterDigits, seen, at)) != 0) {
      return null;
    }
    var body = new byte[length];
    in.skipBytes(headBytes).readBytes(body);
    return new WholeRequest(head, body);
  }

  /// Takes as long wherever they differ: behind a proxy, the token in there may be another's.
  private static int difference(byte[] known, byte[] seen, int from) {
    int bits = 0;
    for (int i = 0; i < known.length; i++) {
      bits |= known[i] ^ seen[from + i];
    }
    return bits;
  }
}
