/// The transport between nodes: QUIC with mutual TLS, and its certificates.
module dev.verdigris.net {
  requires dev.verdigris.base;
  requires static org.jspecify;
  requires io.netty.buffer;
  requires io.netty.codec;
  requires io.netty.codec.classes.quic;
  requires io.netty.common;
  requires io.netty.handler;
  requires io.netty.transport;
  requires jdk.net;
  requires org.bouncycastle.pkix;
  requires org.bouncycastle.provider;

  exports dev.verdigris.net;
  exports dev.verdigris.net.tls;
}
