package dev.verdigris.discovery.consulapi.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpResponseStatus;

/// Sends one response. A large body is copied to the socket in pieces, so a slow client holds only
/// one piece in addition to the shared [Response]. Owned by the channel's event loop.
final class ResponseWriter {
  private static final int PIECE_BYTES = 64 * 1024;

  /// The size of a piece while slow clients hold all the memory for network buffers.
  private static final int PIECE_BYTES_MIN = 2 * 1024;

  /// A body up to this size is not counted against the memory budget.
  private static final int SMALL_BYTES = 16 * 1024;

  interface Progress {
    /// Called after each piece, unless the connection has failed.
    void onSent(boolean isComplete);
  }

  private final Channel channel;
  private final MemoryBudget memory;
  private final Response response;
  private final int length;
  private final Progress progress;

  private ResponseWriter(
      Channel channel, MemoryBudget memory, Response response, int length, Progress progress) {
    this.channel = channel;
    this.memory = memory;
    this.response = response;
    this.length = length;
    this.progress = progress;
  }

  /// @param hasBody false for a response to HEAD
  /// @return the status that is sent
  static int send(
      Channel channel,
      MemoryBudget memory,
      Response response,
      boolean hasBody,
      boolean isLast,
      Progress progress) {
    int length = hasBody ? response.body().length : 0;
    if (length > SMALL_BYTES && !memory.tryRetain(response)) {
      return send(channel, memory, MemoryBudget.exhausted().response(), true, isLast, progress);
    }
    String head =
        "HTTP/1.1 "
            + response.status()
            + " "
            + HttpResponseStatus.valueOf(response.status()).reasonPhrase()
            + "\r\n"
            + response.headerLines()
            + "Content-Length: "
            + response.body().length
            + (isLast ? "\r\nConnection: close\r\n\r\n" : "\r\nConnection: keep-alive\r\n\r\n");
    new ResponseWriter(channel, memory, response, length, progress).sendPiece(head, 0);
    return response.status();
  }

  private void sendPiece(String head, int from) {
    int size = reserve(Math.min(PIECE_BYTES, length - from));
    ByteBuf buffer = channel.alloc().ioBuffer(head.length() + size);
    ByteBufUtil.writeAscii(buffer, head);
    buffer.writeBytes(response.body(), from, size);
    channel.writeAndFlush(buffer).addListener(done -> onWritten(done.isSuccess(), from, size));
  }

  /// Returns the size of the piece for which memory was reserved.
  private int reserve(int wanted) {
    if (memory.unsent.tryAdd(wanted)) {
      return wanted;
    }
    int size = Math.min(wanted, PIECE_BYTES_MIN);
    memory.unsent.add(size);
    return size;
  }

  private void onWritten(boolean isSuccess, int from, int size) {
    memory.unsent.add(-size);
    int sent = from + size;
    if (isSuccess && sent < length) {
      progress.onSent(false);
      sendPiece("", sent);
      return;
    }
    if (length > SMALL_BYTES) {
      memory.release(response);
    }
    if (isSuccess) {
      progress.onSent(true);
    } else {
      var _ = channel.close();
    }
  }
}
