package dev.verdigris.http.transport;

import dev.verdigris.http.message.Response;
import dev.verdigris.json.JsonBytes;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Extends Netty's HTTP/1.1 encoder with a fast path that writes an [eligible][#isFastPathEligible]
/// [Response] directly. Within one second, the heads of such responses differ only in the length and position,
/// so the rest is cached.
final class ResponseEncoder extends HttpResponseEncoder {
  /// Copying a larger body costs more than the fast path saves.
  private static final int BODY_BYTES_MAX = 16 * 1024;

  /// The head of a response to a `HEAD` request. Any content that follows it is not sent.
  static final class HeadOnly extends DefaultHttpResponse {
    HeadOnly(HttpResponseStatus status) {
      super(HttpVersion.HTTP_1_1, status);
    }
  }

  /// An encoded head, up to the digits of `Content-Length`.
  private record HeadPrefix(String contentType, String date, byte[] bytes) {}

  private static final byte[] END_OF_HEAD = {'\r', '\n', '\r', '\n'};

  private static final byte[] POSITION_HEADER =
      ("\r\n" + Response.POSITION_HEADER + ": ").getBytes(StandardCharsets.US_ASCII);

  private @Nullable HeadPrefix last;

  /// Returns whether the response can use the fast path, provided that the connection is persistent
  /// and there are no extra headers.
  static boolean isFastPathEligible(Response response) {
    return response.status() == HttpResponseStatus.OK.code()
        && response.contentType() != null
        && response.body().length <= BODY_BYTES_MAX;
  }

  @Override
  public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise)
      throws Exception {
    if (message instanceof Response(_, String contentType, _, byte[] body, String position)) {
      var encoded =
          new JsonBytes().raw(headPrefix(Objects.requireNonNull(contentType))).number(body.length);
      if (position != null) {
        encoded.raw(POSITION_HEADER).raw(position);
      }
      encoded.raw(END_OF_HEAD).raw(body);
      var _ =
          ctx.write(
              ctx.alloc()
                  .ioBuffer(encoded.length())
                  .writeBytes(encoded.array(), 0, encoded.length()),
              promise);
    } else {
      super.write(ctx, message, promise);
    }
  }

  private byte[] headPrefix(String contentType) {
    String date = HttpDate.now();
    if (last == null || !last.date().equals(date) || !last.contentType().equals(contentType)) {
      last =
          new HeadPrefix(
              contentType,
              date,
              ("HTTP/1.1 200 OK\r\ncontent-type: "
                      + contentType
                      + "\r\ndate: "
                      + date
                      + "\r\ncontent-length: ")
                  .getBytes(StandardCharsets.US_ASCII));
    }
    return last.bytes();
  }

  @Override
  protected boolean isContentAlwaysEmpty(HttpResponse response) {
    return response instanceof HeadOnly || super.isContentAlwaysEmpty(response);
  }
}
