package dev.verdigris.net;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicConnectionCloseEvent;
import java.nio.charset.StandardCharsets;

/// The application error codes for closing connections and resetting streams.
final class CloseCode {
  /// Graceful shutdown.
  static final int SHUTTING_DOWN = 0;

  /// The peer sent malformed data.
  static final int MALFORMED = 1;

  /// The reader or writer of a stream aborted it.
  static final int ABANDONED = 2;

  /// This node has reached its connection limit.
  static final int TOO_MANY_CONNECTIONS = 3;

  /// This node has reached its limit of bidirectional streams.
  static final int TOO_MANY_STREAMS = 4;

  /// This node no longer accepts the peer's certificate.
  static final int CERTIFICATE_REJECTED = 5;

  private static final int TLS_ALERTS = 0x100;

  private CloseCode() {}

  /// Describes why a peer closed a connection during the handshake. Error codes from 256 to 511 are
  /// TLS alerts (RFC 9001 section 4.8).
  static String explain(QuicConnectionCloseEvent close) {
    int alert = close.error() - TLS_ALERTS;
    if (close.isApplicationClose() || alert < 0 || alert > 255) {
      return "closed by the peer: " + close;
    }
    return "the peer aborted the handshake: "
        + switch (alert) {
          case 42, 46, 80 -> "it rejected this node's certificate; see its log for the reason";
          case 44 -> "it rejected this node's certificate as revoked";
          case 45 -> "this node's certificate has expired";
          case 48 -> "it does not trust the CA of this node's certificate";
          case 116 -> "it requires a client certificate; set gossip.tls.client";
          case 120 -> "it supports none of this node's protocol versions";
          default -> "TLS alert " + alert;
        };
  }

  /// Closes the connection immediately. Data that QUIC has not sent yet is lost.
  static ChannelFuture closeNow(QuicChannel channel, int code, String reason) {
    var text = Unpooled.copiedBuffer(reason, StandardCharsets.UTF_8);
    return channel.close(true, code, text, channel.newPromise());
  }
}
