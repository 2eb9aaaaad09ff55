package dev.verdigris.http;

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

/// Netty's encoder of HTTP/1.1, which also takes the [usual][#isUsual] [Response] as it is: its head
/// is the same for a second, but for the length.
final class ResponseEncoder extends HttpResponseEncoder {
  /// Longer bodies are not worth a copy.
  private static final int BODY_BYTES_MAX = 16 * 1024;

  /// The beginning of an answer to `HEAD`: nothing is sent of what follows it.
  static final class HeadOnly extends DefaultHttpResponse {
    HeadOnly(HttpResponseStatus status) {
      super(HttpVersion.HTTP_1_1, status);
    }
  }

  /// A head up to the digits of the length.
  private record Beginning(String contentType, String date, byte[] bytes) {}

  private static final byte[] END_OF_HEAD = {'\r', '\n', '\r', '\n'};

  private @Nullable Beginning last;

  /// Whether it may be written as it is, where the connection is kept and no header is added.
  static boolean isUsual(Response answer) {
    return answer.status() == HttpResponseStatus.OK.code()
        && answer.contentType() != null
        && answer.body().length <= BODY_BYTES_MAX;
  }

  @Override
  public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise)
      throws Exception {
    if (message instanceof Response(_, String contentType, _, byte[] body)) {
      var whole =
          new JsonBytes()
              .raw(beginning(Objects.requireNonNull(contentType)))
              .number(body.length)
              .raw(END_OF_HEAD)
              .raw(body);
      var _ =
          ctx.write(
              ctx.alloc().ioBuffer(whole.length()).writeBytes(whole.array(), 0, whole.length()),
              promise);
    } else {
      super.write(ctx, message, promise);
    }
  }

  private byte[] beginning(String contentType) {
    String date = HttpDate.now();
    if (last == null || !last.date().equals(date) || !last.contentType().equals(contentType)) {
      last =
          new Beginning(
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
