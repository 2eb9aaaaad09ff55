package dev.verdigris.node.peers;

import dev.verdigris.crr.types.ChunkSink;
import dev.verdigris.model.Changeset;
import dev.verdigris.net.BiStream;
import dev.verdigris.node.transport.FrameCompressor;
import dev.verdigris.node.transport.LargeRowLimits;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.store.Replication;
import dev.verdigris.sync.DependencyAnnouncer;
import dev.verdigris.wire.SyncCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Writes changesets to a peer's stream, throttled while clients are writing.
final class ChangesetWriter implements ChunkSink {
  private final Replication store;
  private final ContentGuard guard;
  private final LargeRowLimits.Transfer transfer;
  private final BiStream stream;
  private final @Nullable FrameCompressor compressor;
  private final ChunkSize chunkSize;
  private final DependencyAnnouncer dependencies;
  private final SyncThrottle throttle =
      new SyncThrottle(Runtime.getRuntime().availableProcessors());
  private long workingSince = System.nanoTime();

  ChangesetWriter(
      Replication store,
      ContentGuard guard,
      LargeRowLimits.Transfer transfer,
      BiStream stream,
      @Nullable FrameCompressor compressor,
      ChunkSize chunkSize,
      DependencyAnnouncer dependencies) {
    this.store = store;
    this.guard = guard;
    this.transfer = transfer;
    this.stream = stream;
    this.compressor = compressor;
    this.chunkSize = chunkSize;
    this.dependencies = dependencies;
  }

  @Override
  public int chunkBytes() {
    return chunkSize.bytes();
  }

  @Override
  public boolean wants(Changeset changeset) {
    if (!transfer.admit(changeset.estimatedBytes())) {
      throw new UncheckedIOException(new IOException("another session is sending large rows"));
    }
    return true;
  }

  @Override
  public void beginPage() {
    SyncMessage announcement = dependencies.announce(store.readableVersions());
    if (announcement != null) {
      send(announcement);
    }
  }

  @Override
  public void accept(Changeset changeset) {
    if (!guard.withholds(changeset)) {
      send(new SyncMessage.Changes(changeset));
    }
  }

  private void send(SyncMessage message) {
    try {
      byte[] frame = SyncCodec.encode(message);
      byte[] sent = compressor == null ? frame : compressor.compress(frame);
      long now = System.nanoTime();
      long pause = throttle.pauseAfter(now - workingSince, store.clientWrites(), now);
      if (pause > 0) {
        Thread.sleep(Duration.ofNanos(pause));
      }
      long sentSince = System.nanoTime();
      stream.write(sent, SyncSessions.WRITE_TIMEOUT);
      workingSince = System.nanoTime();
      if (message instanceof SyncMessage.Changes(Changeset.Full full)
          && !full.coversWholeTransaction()) {
        chunkSize.recordWriteTime(workingSince - sentSince);
      }
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new UncheckedIOException(new IOException("stopped"));
    }
  }
}
