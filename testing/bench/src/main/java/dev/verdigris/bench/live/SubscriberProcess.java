package dev.verdigris.bench.live;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;

/// Runs HTTP subscribers, each with one query, in a separate process so that they do not count
/// toward the measured heap. The process exits when its standard input closes.
final class SubscriberProcess implements AutoCloseable {
  private static final byte[] END_OF_ROWS = "\"eoq\"".getBytes(StandardCharsets.US_ASCII);

  private final Process process;

  /// Starts the process and returns once every subscriber has received its initial rows.
  SubscriberProcess(int port, int from, int count) throws IOException {
    process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                SubscriberProcess.class.getName(),
                String.valueOf(port),
                String.valueOf(from),
                String.valueOf(count))
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    if (process.getInputStream().read() < 0) {
      throw new IOException("the subscriber process exited before it was ready");
    }
  }

  /// Subscribes to a range of orders. The arguments are the port, the first order ID and the number
  /// of orders.
  public static void main(String[] args) throws IOException {
    int from = Integer.parseInt(args[1]);
    var open = new ArrayList<Socket>();
    for (int id = from; id < from + Integer.parseInt(args[2]); id++) {
      var socket = new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(args[0]));
      String query = "[\"SELECT * FROM orders WHERE id = ?\",[" + id + "]]";
      socket
          .getOutputStream()
          .write(
              ("POST /v1/subscriptions HTTP/1.1\r\nhost: localhost\r\n"
                      + "content-type: application/json\r\ncontent-length: "
                      + query.length()
                      + "\r\n\r\n"
                      + query)
                  .getBytes(StandardCharsets.US_ASCII));
      skipRows(socket.getInputStream());
      open.add(socket);
    }
    System.out.write('.');
    System.out.flush();
    System.in.transferTo(System.out);
    for (Socket socket : open) {
      socket.close();
    }
  }

  private static void skipRows(InputStream response) throws IOException {
    int matched = 0;
    while (matched < END_OF_ROWS.length) {
      int next = response.read();
      if (next < 0) {
        throw new IOException("the node closed the connection before sending the initial rows");
      }
      matched = next == END_OF_ROWS[matched] ? matched + 1 : next == END_OF_ROWS[0] ? 1 : 0;
    }
    response.skipNBytes(response.available());
  }

  @Override
  public void close() {
    process.destroy();
  }
}
