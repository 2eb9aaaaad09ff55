package dev.verdigris.http.transport;

import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.List;

/// A listening socket whose connections expose their JDK socket to [DirectChunkWriter].
public final class ListenerChannel extends NioServerSocketChannel {
  /// An accepted connection.
  static final class Connection extends NioSocketChannel {
    private Connection(ListenerChannel parent, SocketChannel socket) {
      super(parent, socket);
    }

    SocketChannel socket() {
      return javaChannel();
    }
  }

  @Override
  protected int doReadMessages(List<Object> accepted) throws IOException {
    SocketChannel socket = javaChannel().accept();
    if (socket == null) {
      return 0;
    }
    try {
      accepted.add(new Connection(this, socket));
      return 1;
    } catch (RuntimeException failure) {
      socket.close();
      throw failure;
    }
  }
}
