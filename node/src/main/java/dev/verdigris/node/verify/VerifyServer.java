package dev.verdigris.node.verify;

import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.net.BiStream;
import dev.verdigris.net.MalformedFrameException;
import dev.verdigris.verify.VerifyRequest;
import dev.verdigris.verify.VerifyResponse;
import dev.verdigris.wire.Decoded;
import dev.verdigris.wire.VerifyCodec;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The responding side of verification sessions. Thread-safe.
final class VerifyServer {
  /// Further sessions are rejected, and their nodes turn to another peer.
  private static final int SESSIONS_MAX = 32;

  private final Semaphore permits = new Semaphore(SESSIONS_MAX);
  private final Function<VerifyRequest, VerifyResponse> replica;

  VerifyServer(Function<VerifyRequest, VerifyResponse> replica) {
    this.replica = replica;
  }

  /// Responds to requests until the peer finishes the stream or stays idle for too long.
  void serve(BiStream stream, boolean isSameCluster)
      throws MalformedFrameException, IOException, InterruptedException {
    if (!isSameCluster) {
      write(stream, rejection("the peer belongs to another cluster"));
    } else if (!permits.tryAcquire()) {
      write(stream, rejection("the peer already has " + SESSIONS_MAX + " verification sessions"));
    } else {
      try {
        write(stream, new VerifyResponse.Accepted());
        for (byte[] frame = read(stream); frame != null; frame = read(stream)) {
          write(stream, respond(frame));
        }
      } finally {
        permits.release();
      }
    }
    stream.finish();
  }

  private static VerifyResponse rejection(String reason) {
    return new VerifyResponse.Failed(VerifyResponse.Cause.REJECTED, reason);
  }

  private VerifyResponse respond(byte[] frame) throws MalformedFrameException {
    try {
      return switch (VerifyCodec.decodeRequest(frame)) {
        case Decoded.Known<VerifyRequest>(var request, _) -> replica.apply(request);
        case Decoded.Unknown<VerifyRequest> _ ->
            new VerifyResponse.Failed(
                VerifyResponse.Cause.UNSUPPORTED, "the peer does not know this request");
      };
    } catch (MalformedMessageException malformed) {
      throw new MalformedFrameException(String.valueOf(malformed.getMessage()));
    }
  }

  private static byte @Nullable [] read(BiStream stream) throws IOException, InterruptedException {
    try {
      return stream.read(PeerSession.FRAME_TIMEOUT);
    } catch (SocketTimeoutException _) {
      return null;
    }
  }

  private static void write(BiStream stream, VerifyResponse response)
      throws IOException, InterruptedException {
    byte[] frame;
    try {
      frame = VerifyCodec.encode(response);
    } catch (IllegalArgumentException tooLarge) {
      frame =
          VerifyCodec.encode(
              new VerifyResponse.Failed(
                  VerifyResponse.Cause.ERROR, String.valueOf(tooLarge.getMessage())));
    }
    stream.write(frame, PeerSession.FRAME_TIMEOUT);
  }
}
