package dev.verdigris.consul;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Map;

/// Sends HTTP requests to one server. Interrupting a virtual thread aborts its request.
interface Transport {
  /// A response whose body is yet to be read. See [ConsulResponse] for the fields.
  record Reply(int status, long index, boolean isFiltered, InputStream body)
      implements AutoCloseable {
    @Override
    public void close() throws IOException {
      body.close();
    }
  }

  /// @param target the path and query string
  /// @param timeout limits each wait for data
  /// @throws java.net.ConnectException if no server listens
  Reply send(
      String method, String target, Map<String, String> headers, byte[] body, Duration timeout)
      throws IOException;
}
