package dev.verdigris.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// One end of a TCP connection that carries QUIC packets, each after a two-byte length. The dialing
/// end starts with [#FIRST_BYTE] and a frame that holds the port of its UDP socket.
///
/// A tunnel authenticates nothing and guarantees nothing: like a congested network, it drops packets
/// when its buffer is full. Confined to the event loop of the UDP socket that it stands in for.
@SuppressWarnings("FutureReturnValueIgnored") // a failure also closes the channel
abstract class Tunnel extends SimpleChannelInboundHandler<ByteBuf> {
  /// Distinguishes a tunnel from TLS, which starts with 22.
  static final int FIRST_BYTE = 'V';

  private static final int FRAME_BYTES_MAX = Short.BYTES + 0xffff;

  /// The size of the queue in this process, and of that in the kernel. Probes wait behind both.
  private static final int BUFFER_BYTES = 256 << 10;

  private @Nullable Channel channel;

  /// Handles one frame, which is valid only during the call.
  abstract void onFrame(ByteBuf frame);

  /// Called when the connection has closed or failed to connect.
  abstract void onClosed();

  final void install(Channel connection) {
    channel = connection;
    connection.config().setOption(ChannelOption.SO_SNDBUF, BUFFER_BYTES);
    connection
        .config()
        .setWriteBufferWaterMark(new WriteBufferWaterMark(BUFFER_BYTES / 2, BUFFER_BYTES));
    connection
        .pipeline()
        .addLast(
            new LengthFieldBasedFrameDecoder(FRAME_BYTES_MAX, 0, Short.BYTES, 0, Short.BYTES),
            this);
    connection.closeFuture().addListener(_ -> onClosed());
  }

  final void sendPreface(int udpPort) {
    ByteBuf preface = channel().alloc().directBuffer();
    channel()
        .writeAndFlush(preface.writeByte(FIRST_BYTE).writeShort(Short.BYTES).writeShort(udpPort));
  }

  /// Sends a copy of `packet`.
  final void send(ByteBuf packet) {
    if (channel().isWritable()) {
      int bytes = packet.readableBytes();
      ByteBuf frame = channel().alloc().directBuffer(Short.BYTES + bytes);
      channel()
          .writeAndFlush(frame.writeShort(bytes).writeBytes(packet, packet.readerIndex(), bytes));
    }
  }

  final void close() {
    if (channel != null) { // null if the process has run out of file descriptors
      channel.close();
    }
  }

  @Override
  protected final void channelRead0(ChannelHandlerContext ctx, ByteBuf frame) {
    if (ctx.channel().isOpen()) {
      onFrame(frame);
    }
  }

  @Override
  public final void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    ctx.close();
    if (!(cause instanceof IOException)) { // every length is valid, so no input causes this
      TransportContext.reportBug(cause);
    }
  }

  private Channel channel() {
    return Objects.requireNonNull(channel);
  }
}
