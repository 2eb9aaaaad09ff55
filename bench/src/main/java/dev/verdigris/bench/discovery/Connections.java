package dev.verdigris.bench.discovery;

import dev.verdigris.bench.harness.HttpConnection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// HTTP connections to one port, which are closed together.
final class Connections implements AutoCloseable {
  private final int port;
  private final List<HttpConnection> opened = new ArrayList<>();

  /// Opens `count` connections.
  Connections(int port, int count) throws IOException {
    this.port = port;
    for (int i = 0; i < count; i++) {
      open();
    }
  }

  HttpConnection open() throws IOException {
    var connection = new HttpConnection(port);
    opened.add(connection);
    return connection;
  }

  HttpConnection get(int number) {
    return opened.get(number);
  }

  @Override
  public void close() throws IOException {
    for (HttpConnection connection : opened) {
      connection.close();
    }
  }
}
