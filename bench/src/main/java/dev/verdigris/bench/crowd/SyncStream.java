package dev.verdigris.bench.crowd;

import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.net.BiStream;
import dev.verdigris.protocol.SyncEnd;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.wire.Decoded;
import dev.verdigris.wire.SyncCodec;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A member's end of a sync session with the agent. It has no flow control beyond QUIC's, because the
/// agent pipelines few requests. Thread-safe.
final class SyncStream {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(2);

  private sealed interface Job {
    record Send(SyncMessage message) implements Job {}

    record Close(SyncEnd end) implements Job {}
  }

  private final BlockingQueue<Job> jobs = new LinkedBlockingQueue<>();
  private final Consumer<SyncMessage> onMessage;
  private final Consumer<SyncEnd> onEnd;

  /// The listeners run on the reading thread.
  SyncStream(Consumer<SyncMessage> onMessage, Consumer<SyncEnd> onEnd) {
    this.onMessage = onMessage;
    this.onEnd = onEnd;
  }

  static @Nullable SyncMessage readFirst(BiStream stream) throws IOException, InterruptedException {
    byte[] frame = stream.read(TIMEOUT);
    return frame == null ? null : decode(frame);
  }

  void send(SyncMessage message) {
    jobs.add(new Job.Send(message));
  }

  void close(SyncEnd end) {
    jobs.add(new Job.Close(end));
  }

  /// Opens a stream to the agent, and runs the session on a virtual thread.
  void open(AgentLink link) {
    Thread.startVirtualThread(() -> {
      try (BiStream stream = link.open()) {
        run(stream);
      } catch (IOException | InterruptedException _) {
        onEnd.accept(SyncEnd.BROKEN);
      }
    });
  }

  /// Returns when the session has ended.
  void run(BiStream stream) throws InterruptedException {
    Thread writer = Thread.startVirtualThread(() -> write(stream));
    try {
      SyncEnd end = read(stream);
      onEnd.accept(end);
      close(end);
      writer.join(DRAIN_TIMEOUT);
    } finally {
      writer.interrupt();
    }
  }

  private SyncEnd read(BiStream stream) throws InterruptedException {
    try {
      for (byte[] frame = stream.read(TIMEOUT); frame != null; frame = stream.read(TIMEOUT)) {
        SyncMessage message = decode(frame);
        if (message != null) {
          onMessage.accept(message);
        }
      }
      return SyncEnd.DONE;
    } catch (IOException _) {
      return SyncEnd.BROKEN;
    }
  }

  private void write(BiStream stream) {
    try {
      Job job = jobs.take();
      for (; job instanceof Job.Send(var message); job = jobs.take()) {
        stream.write(SyncCodec.encode(message), TIMEOUT);
      }
      if (job instanceof Job.Close(var end) && (end == SyncEnd.DONE || end == SyncEnd.REJECTED)) {
        stream.finish();
      } else {
        stream.reset();
      }
    } catch (IOException | InterruptedException _) {
      stream.reset();
    }
  }

  /// Returns null for a message of a newer release.
  private static @Nullable SyncMessage decode(byte[] frame) throws IOException {
    try {
      return SyncCodec.decode(frame) instanceof Decoded.Known<SyncMessage>(var message, _)
          ? message
          : null;
    } catch (MalformedMessageException malformed) {
      throw new IOException("the agent sent a malformed sync message", malformed);
    }
  }
}
