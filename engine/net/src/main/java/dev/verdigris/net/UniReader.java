package dev.verdigris.net;

import dev.verdigris.net.MalformedFrameException.Reason;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamFrame;
import java.net.InetSocketAddress;

/// Reads one inbound unidirectional stream. Confined to the connection's event loop.
@SuppressWarnings("FutureReturnValueIgnored") // a failure also closes the channel
final class UniReader extends ChannelInboundHandlerAdapter {
  private final TransportContext context;
  private final InboundConnection connection;
  private final InetSocketAddress from;
  private final FrameReader frames;

  private boolean done;

  UniReader(TransportContext context, InboundConnection connection, InetSocketAddress from) {
    this.context = context;
    this.connection = connection;
    this.from = from;
    this.frames =
        new FrameReader(
            context.limits().uniFrameBytes(),
            connection.budget(),
            context.handler()::acceptsUniFrame);
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    var quicFrame = (QuicStreamFrame) message;
    try {
      if (!done && connection.isTrusted()) {
        frames.read(quicFrame.content(), this::deliver);
        if (quicFrame.hasFin()) {
          finish();
          ctx.close(); // otherwise the library waits for a local FIN, which this stream never has
        }
      }
    } catch (MalformedFrameException malformed) {
      done = true;
      connection.reject((QuicStreamChannel) ctx.channel(), malformed);
    } finally {
      quicFrame.release();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    frames.discard(); // an aborted stream is lost data, not malformed data
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    done = true;
    ctx.close(); // the peer reset the stream, or the connection closed
  }

  private void deliver(byte[] frame) throws MalformedFrameException {
    if (frame.length == 0) {
      throw new MalformedFrameException(Reason.EMPTY, "empty frame on a unidirectional stream");
    }
    context.counters().uniReceivedFrames.increment();
    context.counters().uniReceivedBytes.add(frame.length);

    connection.recordUse();
    try {
      context.handler().uniFrame(from, frame);
    } catch (RuntimeException | Error bug) {
      TransportContext.reportBug(bug);
    }
  }

  private void finish() throws MalformedFrameException {
    done = true;
    if (frames.isInsideFrame()) {
      throw new MalformedFrameException(
          Reason.TRUNCATED, "unidirectional stream ended inside a frame");
    }
  }
}
