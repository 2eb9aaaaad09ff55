package dev.verdigris.http.transport;

import dev.verdigris.listener.ClientChannel;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// Writes chunks of a plaintext HTTP/1.1 response from the calling thread, which saves waking the
/// connection's event loop. The JDK's socket is thread-safe and does not block. TLS and HTTP/2 keep
/// state that is confined to the event loop, so they cannot be written this way.
final class DirectChunkWriter {
  private static final byte[] LINE_END = {'\r', '\n'};

  private final WritableByteChannel socket;
  private final ChannelHandlerContext encoder;

  private DirectChunkWriter(WritableByteChannel socket, ChannelHandlerContext encoder) {
    this.socket = socket;
    this.encoder = encoder;
  }

  /// Returns null unless the channel is a plaintext HTTP/1 connection.
  static @Nullable DirectChunkWriter of(Channel channel) {
    ChannelHandlerContext encoder = channel.pipeline().context(ResponseEncoder.class);
    return channel instanceof ClientChannel connection
            && encoder != null
            && channel.pipeline().get(SslHandler.class) == null
        ? new DirectChunkWriter(connection.socket(), encoder)
        : null;
  }

  /// Writes a chunk, which must not be empty. All earlier output must have reached the socket.
  ///
  /// @return the chunk, whose remaining bytes the caller must pass to [#encoder]
  ByteBuffer write(byte[] data) throws IOException {
    byte[] size = Integer.toHexString(data.length).getBytes(StandardCharsets.US_ASCII);
    ByteBuffer chunk = ByteBuffer.allocate(size.length + data.length + 2 * LINE_END.length);
    socket.write(chunk.put(size).put(LINE_END).put(data).put(LINE_END).flip());
    return chunk;
  }

  /// Returns the position in the pipeline for bytes that are already encoded.
  ChannelHandlerContext encoder() {
    return encoder;
  }
}
