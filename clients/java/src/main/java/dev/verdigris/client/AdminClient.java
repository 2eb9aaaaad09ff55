package dev.verdigris.client;

import dev.verdigris.jsontree.JsonTree;
import dev.verdigris.unix.SocketPath;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;

/// A client for the admin socket of a node.
public final class AdminClient implements AutoCloseable {
  private static final int FRAME_BYTES_MAX = 100 * 1024 * 1024;

  /// Receives the log messages and values that a command returns before it completes.
  public interface Replies {
    void log(String message);

    /// Receives one JSON value.
    ///
    /// @param value a map, list, string, number, boolean or null
    void json(@Nullable Object value);
  }

  private final SocketChannel socket;

  private AdminClient(SocketChannel socket) {
    this.socket = socket;
  }

  /// Connects to the admin socket at `path`.
  ///
  /// @throws ClientException if no node listens on the socket or permission is denied
  public static AdminClient connect(Path path) {
    try (SocketPath socketPath = SocketPath.to(path)) {
      return new AdminClient(SocketChannel.open(socketPath.address()));
    } catch (IOException failure) {
      throw new ClientException(
          0,
          "cannot reach the admin socket "
              + path.toAbsolutePath()
              + ": "
              + failure.getMessage()
              + ("Permission denied".equals(failure.getMessage())
                  ? ""
                  : "; check that the agent is running, or specify its socket with --admin-path"));
    }
  }

  /// Runs one command. A connection can run several commands in sequence.
  ///
  /// @param command the command as JSON, such as `{"Cluster":"Members"}`
  /// @throws ClientException if the node returns an error or the connection fails
  public void ask(String command, Replies replies) {
    try {
      byte[] body = command.getBytes(StandardCharsets.UTF_8);
      ByteBuffer out =
          ByteBuffer.allocate(Integer.BYTES + body.length).putInt(body.length).put(body).flip();
      while (out.hasRemaining()) {
        socket.write(out);
      }
      while (!handleFrame(readFrame(), replies)) {
        // Keep reading until the frame that ends the response.
      }
    } catch (IOException failure) {
      throw new ClientException(0, "the connection to the admin socket failed: " + failure);
    }
  }

  private static boolean handleFrame(byte[] frame, Replies replies) {
    Object reply;
    try (JsonParser json = Json.parser(new ByteArrayInputStream(frame))) {
      reply = json.nextToken() == null ? null : JsonTree.read(json);
    }
    if ("Success".equals(reply)) {
      return true;
    }
    if (Json.has(reply, "Error")) {
      Object message = Json.field(Json.field(reply, "Error"), "msg");
      throw new ClientException(0, String.valueOf(message));
    }
    if (Json.has(reply, "Log")) {
      replies.log(String.valueOf(Json.field(Json.field(reply, "Log"), "msg")));
    } else {
      replies.json(Json.field(reply, "Json"));
    }
    return false;
  }

  private byte[] readFrame() throws IOException {
    int length = read(Integer.BYTES).getInt();
    if (length < 0 || length > FRAME_BYTES_MAX) {
      throw new IOException("invalid frame length: " + length + " bytes");
    }
    return read(length).array();
  }

  private ByteBuffer read(int count) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(count);
    while (buffer.hasRemaining()) {
      if (socket.read(buffer) < 0) {
        throw new EOFException("the node closed the connection");
      }
    }
    return buffer.flip();
  }

  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException failure) {
      // The socket is no longer needed, so a failure to close it does not matter.
    }
  }
}
