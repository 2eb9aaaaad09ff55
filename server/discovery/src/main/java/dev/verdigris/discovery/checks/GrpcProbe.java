package dev.verdigris.discovery.checks;

import dev.verdigris.discovery.definition.Names;
import dev.verdigris.discovery.definition.Probe;
import dev.verdigris.discovery.model.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.Http2ChannelDuplexHandler;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2FrameStream;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2ResetFrame;
import io.netty.util.ReferenceCountUtil;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Calls `grpc.health.v1.Health/Check`. Only `SERVING` is passing.
///
/// The request and the response have one field each, so they are encoded here instead of loading
/// the gRPC and Protocol Buffers libraries.
final class GrpcProbe extends Http2ChannelDuplexHandler {
  /// A compression flag and a 32-bit length precede each message.
  private static final int PREFIX_BYTES = 5;

  private static final int RESPONSE_BYTES_MAX = 1024;
  private static final int SERVICE_FIELD_TAG = 0x0a;
  private static final int STATUS_FIELD_TAG = 0x08;
  private static final List<String> SERVING_STATUSES =
      List.of("UNKNOWN", "SERVING", "NOT_SERVING", "SERVICE_UNKNOWN");

  /// `PERMISSION_DENIED` and `UNAUTHENTICATED`.
  private static final List<String> ACCESS_DENIED_CODES = List.of("7", "16");

  private final Probe.Grpc probe;
  private final Attempt attempt;
  private final ByteArrayOutputStream response = new ByteArrayOutputStream();

  private GrpcProbe(Probe.Grpc probe, Attempt attempt) {
    this.probe = probe;
    this.attempt = attempt;
  }

  static void start(Connector connector, Probe.Grpc probe, Attempt attempt) {
    connector.connect(
        new Connector.Target(probe.host(), probe.port(), probe.tls(), true),
        attempt,
        channel -> {
          var handler = new GrpcProbe(probe, attempt);
          channel
              .pipeline()
              .addLast(
                  Http2FrameCodecBuilder.forClient().gracefulShutdownTimeoutMillis(0).build(),
                  handler,
                  new FailureHandler(attempt));
          handler.send(channel.pipeline().context(handler));
        });
  }

  private void send(ChannelHandlerContext context) {
    Http2Headers headers =
        new DefaultHttp2Headers()
            .method("POST")
            .scheme(probe.tls() == null ? "http" : "https")
            .authority(Names.hostAndPort(probe.host(), probe.port()))
            .path("/grpc.health.v1.Health/Check")
            .set("content-type", "application/grpc")
            .set("te", "trailers");
    Http2FrameStream stream = newStream();
    var _ = context.write(new DefaultHttp2HeadersFrame(headers).stream(stream));
    var _ = context.writeAndFlush(new DefaultHttp2DataFrame(request(), true).stream(stream));
  }

  private ByteBuf request() {
    byte[] service = probe.service().getBytes(StandardCharsets.UTF_8);
    ByteBuf message = Unpooled.buffer().writeZero(PREFIX_BYTES).writeByte(SERVICE_FIELD_TAG);
    int length = service.length;
    for (; length > 0x7f; length >>>= 7) {
      message.writeByte((length & 0x7f) | 0x80);
    }
    message.writeByte(length).writeBytes(service);
    return message.setInt(1, message.readableBytes() - PREFIX_BYTES);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object frame) {
    try {
      if (frame instanceof Http2DataFrame data) {
        response.writeBytes(ByteBufUtil.getBytes(data.content()));
        if (data.isEndStream() || response.size() > RESPONSE_BYTES_MAX) {
          attempt.fail("the response is not a gRPC health status");
        }
      } else if (frame instanceof Http2HeadersFrame trailers && trailers.isEndStream()) {
        finish(trailers.headers());
      } else if (frame instanceof Http2ResetFrame) {
        attempt.fail("the server reset the stream");
      }
    } finally {
      ReferenceCountUtil.release(frame);
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    channelRead(context, event); // Netty reports a reset as an event
  }

  private void finish(Http2Headers trailers) {
    String code = trailers.get("grpc-status", "missing").toString();
    if (!code.equals("0")) {
      if (ACCESS_DENIED_CODES.contains(code)) {
        attempt.markInconclusive();
      }
      attempt.finish(
          Status.CRITICAL, "grpc-status " + code, trailers.get("grpc-message", "").toString());
      return;
    }
    byte[] bytes = response.toByteArray();
    int value =
        bytes.length >= PREFIX_BYTES + 2 && bytes[0] == 0 && bytes[PREFIX_BYTES] == STATUS_FIELD_TAG
            ? bytes[PREFIX_BYTES + 1]
            : 0;
    String status = SERVING_STATUSES.get(value >= 0 && value < SERVING_STATUSES.size() ? value : 0);
    attempt.finish(status.equals("SERVING") ? Status.PASSING : Status.CRITICAL, status, "");
  }
}
