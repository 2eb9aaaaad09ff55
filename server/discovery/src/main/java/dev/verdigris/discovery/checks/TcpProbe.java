package dev.verdigris.discovery.checks;

import dev.verdigris.discovery.definition.Probe;
import dev.verdigris.discovery.model.Status;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.SocketChannel;
import io.netty.util.ReferenceCountUtil;
import java.time.Duration;

/// Opens a TCP connection, with or without TLS.
///
/// The kernel of a hung host still accepts connections. So without TLS, a peer closes its half and
/// waits for any sign of the application: data, or the end of the connection.
final class TcpProbe extends ChannelInboundHandlerAdapter {
  /// How long a peer waits for that sign.
  static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(2);

  private final Attempt attempt;

  private TcpProbe(Attempt attempt) {
    this.attempt = attempt;
  }

  static void start(Connector connector, Probe.Tcp probe, Attempt attempt) {
    var handler = new TcpProbe(attempt);
    connector.connect(
        new Connector.Target(probe.host(), probe.port(), probe.tls(), false),
        attempt,
        channel -> {
          if (probe.tls() == null && attempt.addresses() != null) {
            channel.pipeline().addLast(handler);
            var _ = ((SocketChannel) channel).shutdownOutput();
          } else {
            handler.pass();
          }
        });
  }

  private void pass() {
    attempt.finish(Status.PASSING, "Success", "");
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ReferenceCountUtil.release(message);
    pass();
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    pass();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable reset) {
    pass();
  }
}
