package dev.verdigris.net;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicConnectionCloseEvent;
import java.nio.charset.StandardCharsets;

/// The application error codes we close connections and reset streams with.
final class CloseCode {
  /// Orderly end.
  static final int SHUTTING_DOWN = 0;

  /// The peer sent something that makes no sense.
  static final int MALFORMED = 1;

  /// The reader or writer of a stream gave up.
  static final int ABANDONED = 2;

  /// We hold as many connections as we may.
  static final int TOO_MANY_CONNECTIONS = 3;

  /// We hold as many conversations as we may.
  static final int TOO_MANY_STREAMS = 4;

  private static final int TLS_ALERTS = 0x100;

  private CloseCode() {}

  /// Why a peer has closed a connection before it was up. Errors from 256 on are alerts of TLS
  /// (RFC 9001 section 4.8).
  static String explain(QuicConnectionCloseEvent close) {
    int alert = close.error() - TLS_ALERTS;
    if (close.isApplicationClose() || alert < 0 || alert > 255) {
      return "closed by the peer: " + close;
    }
    return "the peer ended the handshake: "
        + switch (alert) {
          case 42, 46, 80 -> "it does not accept our certificate, its log says why";
          case 45 -> "our certificate has expired";
          case 48 -> "it does not know the authority of our certificate";
          case 116 -> "it wants a certificate, and gossip.tls.client names none";
          case 120 -> "it speaks no protocol of ours";
          default -> "TLS alert " + alert;
        };
  }

  /// Closes at once; what QUIC still holds is lost.
  static ChannelFuture now(QuicChannel channel, int code, String reason) {
    var text = Unpooled.copiedBuffer(reason, StandardCharsets.UTF_8);
    return channel.close(true, code, text, channel.newPromise());
  }
}
