package dev.verdigris.http.transport;

import dev.verdigris.listener.ClientChannel;
import dev.verdigris.listener.Protocol;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2StreamFrameToHttpObjectCodec;
import io.netty.handler.flow.FlowControlHandler;
import java.util.List;

/// Sets up the pipeline of a new connection, so that HTTP/1.1 and HTTP/2 deliver the same message
/// types to [ExchangeHandler].
public final class ConnectionSetup implements Protocol {
  /// The size limit of the request line, including the query string.
  public static final int LINE_BYTES_MAX = 8 * 1024;

  public static final int HEADER_BYTES_MAX = 32 * 1024;

  /// The largest body chunk that is decoded at once.
  private static final int CHUNK_BYTES_MAX = 64 * 1024;

  /// The limit on concurrent streams per HTTP/2 connection. At the limit, a client waits for a
  /// stream to end before it opens another.
  static final int STREAMS_PER_CONNECTION_MAX = 256;

  private final ExchangeRegistry exchanges;
  private final Dispatcher dispatcher;
  private final TransportLimits limits;

  public ConnectionSetup(
      ExchangeRegistry exchanges, Dispatcher dispatcher, TransportLimits limits) {
    this.exchanges = exchanges;
    this.dispatcher = dispatcher;
    this.limits = limits;
  }

  @Override
  public List<String> versions() {
    return List.of("h2", "http/1.1", "http/1.0");
  }

  @Override
  public void beginShutdown() {
    exchanges.closeAfterResponses();
  }

  @Override
  public void drain() {
    exchanges.drain(limits.drainTimeout());
  }

  @Override
  public void serve(ClientChannel connection) {
    connection
        .pipeline()
        .addLast(
            new ProtocolSniffer((ctx, isHttp2) -> {
              if (isHttp2) {
                addHttp2(ctx);
              } else {
                addHttp1(ctx);
              }
            }));
  }

  private void addHttp1(ChannelHandlerContext ctx) {
    // Only HTTP/1.1 needs TCP half-closure; HTTP/2 signals the end of each stream itself.
    ctx.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
    var config =
        new HttpDecoderConfig()
            .setMaxInitialLineLength(LINE_BYTES_MAX)
            .setMaxHeaderSize(HEADER_BYTES_MAX)
            .setMaxChunkSize(CHUNK_BYTES_MAX);
    ctx.pipeline()
        .addLast(new RequestDecoder(config))
        .addLast(new ResponseEncoder())
        .addLast(new FlowControlHandler())
        .addLast(new ExchangeHandler(exchanges, dispatcher, limits));
  }

  private void addHttp2(ChannelHandlerContext ctx) {
    var codec =
        Http2FrameCodecBuilder.forServer()
            .initialSettings(
                Http2Settings.defaultSettings()
                    .maxConcurrentStreams(STREAMS_PER_CONNECTION_MAX)
                    .maxHeaderListSize(HEADER_BYTES_MAX))
            .decoderEnforceMaxRstFramesPerWindow(0, 0) // See CancellationLimit.
            .gracefulShutdownTimeoutMillis(limits.drainTimeout().toMillis())
            .build();
    var cancellations = new CancellationLimit();
    var streams =
        new Http2MultiplexHandler(
            new ChannelInitializer<>() {
              @Override
              protected void initChannel(Channel stream) {
                stream
                    .pipeline()
                    .addLast(cancellations.newStreamHandler())
                    .addLast(new Http2StreamFrameToHttpObjectCodec(true))
                    .addLast(new ExchangeHandler(exchanges, dispatcher, limits));
              }
            });
    ctx.pipeline().addLast(codec).addLast(streams);
  }
}
