package dev.verdigris.net;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/// A handler that records what it receives, and passes bidirectional streams to the test.
class Recorder implements TransportHandler {
  /// Serves a bidirectional stream that a peer opened.
  interface StreamHandler {
    void serve(BiStream stream) throws MalformedFrameException, IOException, InterruptedException;
  }

  final List<String> datagrams = new CopyOnWriteArrayList<>();
  final List<Long> connections = new CopyOnWriteArrayList<>();
  final List<String> frames = new CopyOnWriteArrayList<>();
  final List<Unreachable> unreachable = new CopyOnWriteArrayList<>();
  final List<InetSocketAddress> reachable = new CopyOnWriteArrayList<>();
  final AtomicInteger frameCount = new AtomicInteger();
  private final StreamHandler streamHandler;

  Recorder(StreamHandler streamHandler) {
    this.streamHandler = streamHandler;
  }

  Recorder() {
    this(stream -> stream.finish());
  }

  @Override
  public void datagram(InetSocketAddress from, long connection, byte[] payload)
      throws MalformedFrameException {
    datagrams.add(text(payload));
    connections.add(connection);
  }

  @Override
  public void uniFrame(InetSocketAddress from, byte[] frame) throws MalformedFrameException {
    if (text(frame).startsWith("nonsense")) {
      throw new MalformedFrameException("does not parse");
    }
    frameCount.incrementAndGet();
    if (frame.length < 100) {
      frames.add(text(frame));
    }
  }

  @Override
  public void biStream(InetSocketAddress from, BiStream stream)
      throws MalformedFrameException, IOException, InterruptedException {
    streamHandler.serve(stream);
  }

  @Override
  public void reachable(InetSocketAddress address) {
    reachable.add(address);
  }

  @Override
  public void unreachable(InetSocketAddress address, Unreachable cause) {
    unreachable.add(cause);
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
