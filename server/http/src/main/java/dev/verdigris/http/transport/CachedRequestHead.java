package dev.verdigris.http.transport;

import dev.verdigris.http.message.RequestHead;
import dev.verdigris.http.message.RequestMemory;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The raw bytes of a request head that Netty has parsed, together with the parsed result. Clients
/// typically repeat the same head and change only the digits of `Content-Length`.
///
/// This class does not parse HTTP. A head that differs in any other byte is left to Netty's
/// decoder.
final class CachedRequestHead {
  /// The size limit for a cached head.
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

  /// @param parsed a well-formed request, which therefore has at most one length and no conflicting
  ///     framing
  /// @param bytes the complete bytes that `parsed` was decoded from
  /// @return null unless the body is framed only by a `Content-Length` header in canonical form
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

  /// Reads the next request if it has this head and a small body that has arrived completely.
  ///
  /// @return null otherwise, in which case no bytes are consumed
  @Nullable BufferedRequest read(ByteBuf in) {
    var received =
        new byte
            [Math.min(in.readableBytes(), beforeDigits.length + DIGITS_MAX + afterDigits.length)];
    in.getBytes(in.readerIndex(), received);
    int position = beforeDigits.length;
    int length = 0;
    for (;
        position + afterDigits.length < received.length
            && received[position] >= '0'
            && received[position] <= '9';
        position++) {
      length = 10 * length + received[position] - '0';
    }
    int headBytes = position + afterDigits.length;
    if (position == beforeDigits.length
        || length > BODY_BYTES_MAX
        || headBytes + length > in.readableBytes()
        || (difference(beforeDigits, received, 0) | difference(afterDigits, received, position))
            != 0) {
      return null;
    }
    var body = new byte[length];
    in.skipBytes(headBytes).readBytes(body);
    return new BufferedRequest(head, body);
  }

  /// Compares in constant time: behind a proxy, the cached head may contain another user's token.
  private static int difference(byte[] cached, byte[] received, int from) {
    int bits = 0;
    for (int i = 0; i < cached.length; i++) {
      bits |= cached[i] ^ received[from + i];
    }
    return bits;
  }
}
