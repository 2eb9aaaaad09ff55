package dev.verdigris.http;

import static java.util.Objects.requireNonNull;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.DefaultHttp2PingFrame;
import io.netty.handler.codec.http2.DefaultHttp2ResetFrame;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2GoAwayFrame;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2PingFrame;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2StreamChannel;
import io.netty.handler.codec.http2.Http2StreamChannelBootstrap;
import io.netty.handler.codec.http2.Http2StreamFrame;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A client for cleartext HTTP/2 with prior knowledge, which is what Corrosion's own clients use.
final class Http2Client implements AutoCloseable {
  /// One request and the part of its response received so far.
  static final class Stream {
    final CompletableFuture<String> status = new CompletableFuture<>();
    final CompletableFuture<String> body = new CompletableFuture<>();
    private final StringBuilder text = new StringBuilder();
    private @Nullable Http2StreamChannel channel;

    /// Returns the body received so far.
    String text() {
      synchronized (text) {
        return text.toString();
      }
    }

    void reset() {
      requireNonNull(channel).close().syncUninterruptibly();
    }
  }

  final CompletableFuture<Long> pong = new CompletableFuture<>();
  final CompletableFuture<Boolean> goAway = new CompletableFuture<>();
  private final Semaphore pongsOrClose = new Semaphore(0);
  private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final Channel connection;

  Http2Client(InetSocketAddress address) throws Exception {
    connection =
        new Bootstrap()
            .group(loop)
            .channel(NioSocketChannel.class)
            .handler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    channel
                        .pipeline()
                        .addLast(
                            Http2FrameCodecBuilder.forClient()
                                .initialSettings(Http2Settings.defaultSettings())
                                .build(),
                            new Http2MultiplexHandler(
                                new ChannelInitializer<>() {
                                  @Override
                                  protected void initChannel(Channel pushed) {}
                                }),
                            connectionFrames());
                  }
                })
            .connect(address)
            .sync()
            .channel();
  }

  private SimpleChannelInboundHandler<Object> connectionFrames() {
    return new SimpleChannelInboundHandler<>() {
      @Override
      protected void channelRead0(ChannelHandlerContext ctx, Object frame) {
        if (frame instanceof Http2PingFrame ping && ping.ack()) {
          pong.complete(ping.content());
          pongsOrClose.release();
        } else if (frame instanceof Http2GoAwayFrame) {
          goAway.complete(true);
        }
      }

      @Override
      public void channelInactive(ChannelHandlerContext ctx) {
        pongsOrClose.release();
      }
    };
  }

  void ping(long content) {
    connection.writeAndFlush(new DefaultHttp2PingFrame(content)).syncUninterruptibly();
  }

  /// @param reads whether to read the response; if false, its flow control window fills up
  Stream post(String target, String body, boolean reads) throws Exception {
    Stream stream = open(reads);
    Http2StreamChannel channel = requireNonNull(stream.channel);
    var _ =
        channel.write(
            new DefaultHttp2HeadersFrame(
                headers("POST", target).add("content-type", "application/json"), false));
    channel
        .writeAndFlush(
            new DefaultHttp2DataFrame(Unpooled.copiedBuffer(body, StandardCharsets.UTF_8), true))
        .sync();
    return stream;
  }

  /// Starts requests and cancels each before sending its body, until the connection is closed.
  ///
  /// It waits for a ping after each. A further write to a connection that the server has closed would
  /// fail, and Netty would then discard the unread GOAWAY.
  void startAndCancel(String target, int requestsMax) throws InterruptedException {
    for (int i = 0; i < requestsMax && connection.isActive(); i++) {
      var opened =
          new Http2StreamChannelBootstrap(connection)
              .handler(new ChannelInboundHandlerAdapter())
              .open()
              .awaitUninterruptibly();
      if (opened.isSuccess()) {
        Http2Headers headers = headers("POST", target).add("content-type", "application/json");
        var _ = opened.getNow().write(new DefaultHttp2HeadersFrame(headers, false));
        var _ = opened.getNow().writeAndFlush(new DefaultHttp2ResetFrame(Http2Error.CANCEL));
        var _ = connection.writeAndFlush(new DefaultHttp2PingFrame(i));
        pongsOrClose.acquire();
      }
    }
  }

  Stream get(String target) throws Exception {
    return send(headers("GET", target));
  }

  Stream head(String target) throws Exception {
    return send(headers("HEAD", target));
  }

  private Stream send(Http2Headers headers) throws Exception {
    Stream stream = open(true);
    requireNonNull(stream.channel)
        .writeAndFlush(new DefaultHttp2HeadersFrame(headers, true))
        .sync();
    return stream;
  }

  private static Http2Headers headers(String method, String target) {
    return new DefaultHttp2Headers().method(method).scheme("http").path(target).authority("x");
  }

  private Stream open(boolean reads) throws Exception {
    var stream = new Stream();
    Http2StreamChannel channel =
        new Http2StreamChannelBootstrap(connection)
            .handler(
                new SimpleChannelInboundHandler<Http2StreamFrame>() {
                  @Override
                  protected void channelRead0(ChannelHandlerContext ctx, Http2StreamFrame frame) {
                    onFrame(stream, frame);
                    if (!reads) {
                      ctx.channel().config().setAutoRead(false);
                    }
                  }

                  @Override
                  public void channelInactive(ChannelHandlerContext ctx) {
                    stream.body.completeExceptionally(new AssertionError("stream closed"));
                  }
                })
            .open()
            .get(60, TimeUnit.SECONDS);
    stream.channel = channel;
    return stream;
  }

  private static void onFrame(Stream stream, Http2StreamFrame frame) {
    boolean ends = false;
    if (frame instanceof Http2HeadersFrame headers) {
      stream.status.complete(headers.headers().status().toString());
      ends = headers.isEndStream();
    } else if (frame instanceof Http2DataFrame data) {
      synchronized (stream.text) {
        stream.text.append(data.content().toString(StandardCharsets.UTF_8));
      }
      ends = data.isEndStream();
    }
    if (ends) {
      stream.body.complete(stream.text.toString());
    }
  }

  @Override
  public void close() {
    connection.close().syncUninterruptibly();
    loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
  }
}
