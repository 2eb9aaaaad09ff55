package dev.verdigris.node.verify;

import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.net.BiStream;
import dev.verdigris.net.FailureReason;
import dev.verdigris.net.QuicTransport;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.verify.VerifyRequest;
import dev.verdigris.verify.VerifyResponse;
import dev.verdigris.wire.Decoded;
import dev.verdigris.wire.SyncCodec;
import dev.verdigris.wire.VerifyCodec;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The requesting side of a verification session. It opens its stream for the first request, and
/// again after a failure. One thread at a time may use it.
final class PeerSession implements ReplicaSession {
  static final Duration OPEN_TIMEOUT = Duration.ofSeconds(5);

  /// How long either side waits for the next frame.
  static final Duration FRAME_TIMEOUT = Duration.ofSeconds(60);

  private static final VerifyResponse UNSUPPORTED =
      new VerifyResponse.Failed(
          VerifyResponse.Cause.UNSUPPORTED, "this node does not know the peer's response");

  private final QuicTransport transport;
  private final InetSocketAddress address;
  private final Supplier<SyncMessage.Start> start;
  private final AtomicLong bytes = new AtomicLong();
  private volatile @Nullable BiStream stream;

  PeerSession(
      QuicTransport transport, InetSocketAddress address, Supplier<SyncMessage.Start> start) {
    this.transport = transport;
    this.address = address;
    this.start = start;
  }

  @Override
  public VerifyResponse ask(VerifyRequest request) throws InterruptedException {
    byte[] frame;
    try {
      frame = VerifyCodec.encode(request);
    } catch (IllegalArgumentException tooLarge) {
      return new VerifyResponse.Failed(
          VerifyResponse.Cause.ERROR, String.valueOf(tooLarge.getMessage()));
    }
    boolean wasOpen = stream != null;
    VerifyResponse response = send(frame);
    // The peer closes a stream that is idle during a long pause. Every request is safe to repeat.
    return wasOpen && stream == null ? send(frame) : response;
  }

  @Override
  public long bytes() {
    return bytes.get();
  }

  private VerifyResponse send(byte[] request) throws InterruptedException {
    try {
      BiStream open = stream;
      if (open == null) {
        open = transport.openBi(address, OPEN_TIMEOUT);
        stream = open;
        // A release without verification responds with a sync message.
        VerifyResponse greeting = exchange(open, SyncCodec.encode(start.get()), OPEN_TIMEOUT);
        if (!(greeting instanceof VerifyResponse.Accepted)) {
          close();
          return greeting;
        }
      }
      return exchange(open, request, FRAME_TIMEOUT);
    } catch (IOException | MalformedMessageException failure) {
      BiStream broken = stream;
      stream = null;
      if (broken != null) {
        broken.reset();
      }
      return new VerifyResponse.Failed(
          failure instanceof IOException
              ? VerifyResponse.Cause.UNREACHABLE
              : VerifyResponse.Cause.ERROR,
          FailureReason.of(failure));
    }
  }

  private VerifyResponse exchange(BiStream open, byte[] request, Duration timeout)
      throws IOException, MalformedMessageException, InterruptedException {
    open.write(request, timeout);
    byte[] frame = open.read(timeout);
    if (frame == null) {
      throw new IOException("the peer closed the stream");
    }
    bytes.addAndGet((long) request.length + frame.length);
    return switch (VerifyCodec.decodeResponse(frame)) {
      case Decoded.Known<VerifyResponse>(var response, _) -> response;
      case Decoded.Unknown<VerifyResponse> _ -> UNSUPPORTED;
    };
  }

  @Override
  public void close() {
    BiStream open = stream;
    stream = null;
    if (open != null) {
      open.finish();
      open.close();
    }
  }
}
