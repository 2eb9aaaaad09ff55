package dev.verdigris.net;

import dev.verdigris.net.MalformedFrameException.Reason;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.quic.QuicChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import org.jspecify.annotations.Nullable;

/// Sends and receives the datagrams of a connection. The first byte of each is its type, and a
/// receiver skips the types that it does not know.
@SuppressWarnings("FutureReturnValueIgnored") // datagrams may be lost
final class Datagrams {
  /// Only elicits an acknowledgement.
  static final byte KEEP_ALIVE = 0;

  /// The remaining bytes go to the handler.
  static final byte PAYLOAD = 1;

  /// Announces that the dialing node reads datagrams on this connection. Its advertised IP address
  /// and port follow, if it knows them.
  static final byte INTRODUCTION = 2;

  /// Asks the dialing node to close the connection if it is idle.
  static final byte CLOSE_REQUEST = 3;

  /// Reports to the dialing node that a dial to its advertised address has timed out.
  static final byte DIAL_TIMED_OUT = 4;

  private Datagrams() {}

  /// Sends a datagram that consists of its type.
  static void sendSignal(QuicChannel connection, byte type) {
    connection.writeAndFlush(connection.alloc().directBuffer(1).writeByte(type));
  }

  static void sendPayload(QuicChannel connection, byte[] payload, Counters counters) {
    ByteBuf datagram = connection.alloc().directBuffer(1 + payload.length);
    connection
        .writeAndFlush(datagram.writeByte(PAYLOAD).writeBytes(payload))
        .addListener(sent ->
            (sent.isSuccess() ? counters.datagramsSent : counters.datagramsDropped).increment());
  }

  /// Does not flush, so that the introduction shares a packet with the first payload.
  static void writeIntroduction(QuicChannel connection, @Nullable InetSocketAddress advertised) {
    ByteBuf datagram = connection.alloc().directBuffer().writeByte(INTRODUCTION);
    if (advertised != null) {
      datagram.writeBytes(advertised.getAddress().getAddress()).writeShort(advertised.getPort());
    }
    connection.write(datagram);
  }

  /// Returns the address in the body of an introduction, or null if it has none.
  static @Nullable InetSocketAddress readIntroduction(ByteBuf body) {
    byte[] host = new byte[Math.max(0, body.readableBytes() - Short.BYTES)];
    body.readBytes(host);
    try {
      return new InetSocketAddress(InetAddress.getByAddress(host), body.readUnsignedShort());
    } catch (UnknownHostException _) { // neither 4 nor 16 bytes
      return null;
    }
  }

  /// Passes the body of a payload datagram to the handler.
  static void deliver(
      TransportContext context, InetSocketAddress from, long connection, ByteBuf body) {
    context.counters().datagramsReceived.increment();
    byte[] payload = new byte[body.readableBytes()];
    body.readBytes(payload);
    try {
      if (payload.length == 0) {
        throw new MalformedFrameException(Reason.EMPTY, "empty datagram");
      }
      context.handler().datagram(from, connection, payload);
    } catch (MalformedFrameException malformed) {
      context.reportMalformed(from, malformed);
    } catch (RuntimeException | Error bug) {
      TransportContext.reportBug(bug);
    }
  }
}
