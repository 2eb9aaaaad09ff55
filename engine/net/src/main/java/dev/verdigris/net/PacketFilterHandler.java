package dev.verdigris.net;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DatagramPacket;

/// Applies a [PacketFilter] to one socket.
final class PacketFilterHandler extends ChannelInboundHandlerAdapter {
  private final PacketFilter filter;

  PacketFilterHandler(PacketFilter filter) {
    this.filter = filter;
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    var packet = (DatagramPacket) message;
    if (filter.accepts(packet.sender(), packet.content().readableBytes())) {
      ctx.fireChannelRead(packet);
    } else {
      packet.release();
    }
  }
}
