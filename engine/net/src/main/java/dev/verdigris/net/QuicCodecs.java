package dev.verdigris.net;

import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicClientCodecBuilder;
import io.netty.handler.codec.quic.QuicCodecBuilder;
import io.netty.handler.codec.quic.QuicCongestionControlAlgorithm;
import io.netty.handler.codec.quic.QuicServerCodecBuilder;
import io.netty.handler.codec.quic.QuicStreamChannel;
import java.util.concurrent.TimeUnit;

/// Builds the QUIC codecs for the listening and the outbound sockets.
///
/// They disable 0-RTT (it can be replayed), migration (a node's address is its identity) and
/// segmentation offload (with default buffers it lost many packets).
final class QuicCodecs {
  private static final int DATAGRAMS_QUEUED_MAX = 1_024;
  private static final long STREAM_WINDOW_BYTES = 1 << 20;
  private static final long CONNECTION_WINDOW_BYTES = 16 << 20;

  private QuicCodecs() {}

  static ChannelHandler server(
      TlsContexts tls, TransportContext context, InboundConnections inbound, EventLoop loop) {
    var limits = context.limits();
    return common(new QuicServerCodecBuilder(), context.config(), loop)
        .sslEngineProvider(tls::newServerEngine)
        .initialMaxStreamDataBidirectionalRemote(STREAM_WINDOW_BYTES)
        .initialMaxStreamDataUnidirectional(STREAM_WINDOW_BYTES)
        .initialMaxStreamsBidirectional(limits.biStreams())
        .initialMaxStreamsUnidirectional(limits.uniStreams())
        .handler(
            new ChannelInitializer<QuicChannel>() {
              @Override
              protected void initChannel(QuicChannel channel) {
                channel.pipeline().addLast(new InboundConnection(context, inbound));
              }
            })
        .streamHandler(
            new ChannelInitializer<QuicStreamChannel>() {
              @Override
              protected void initChannel(QuicStreamChannel stream) {
                stream.parent().pipeline().get(InboundConnection.class).accept(stream);
              }
            })
        .build();
  }

  static ChannelHandler client(TlsContexts tls, TransportContext context, EventLoop loop) {
    return common(new QuicClientCodecBuilder(), context.config(), loop)
        .sslEngineProvider(tls::newClientEngine)
        .initialMaxStreamDataBidirectionalLocal(STREAM_WINDOW_BYTES)
        .initialMaxStreamDataUnidirectional(1)
        .initialMaxStreamsBidirectional(0)
        .initialMaxStreamsUnidirectional(1) // the greeting
        .build();
  }

  private static <B extends QuicCodecBuilder<B>> B common(
      B builder, TransportConfig config, EventLoop loop) {
    return builder
        .sslTaskExecutor(new HandshakeQueue(loop))
        .maxIdleTimeout(config.times().idleTimeout().toMillis(), TimeUnit.MILLISECONDS)
        .maxSendUdpPayloadSize(config.sentBytesMax())
        .maxRecvUdpPayloadSize(config.receivedBytesMax())
        .discoverPmtu(config.maxMtuBytes() == 0)
        .maxAckDelay(DeferredAcks.ADVERTISED_DELAY.toMillis(), TimeUnit.MILLISECONDS)
        .initialMaxData(CONNECTION_WINDOW_BYTES)
        .congestionControlAlgorithm(QuicCongestionControlAlgorithm.BBR)
        .hystart(false) // it left slow start at the first burst: 4 to 8 times slower
        .activeMigration(false)
        .datagram(DATAGRAMS_QUEUED_MAX, DATAGRAMS_QUEUED_MAX);
  }
}
