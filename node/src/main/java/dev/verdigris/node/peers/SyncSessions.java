package dev.verdigris.node.peers;

import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.net.BiStream;
import dev.verdigris.net.FailureReason;
import dev.verdigris.net.MalformedFrameException;
import dev.verdigris.net.QuicTransport;
import dev.verdigris.node.loop.Inbox;
import dev.verdigris.node.transport.Addresses;
import dev.verdigris.node.transport.FrameCompressor;
import dev.verdigris.node.transport.LargeRowLimits;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Input;
import dev.verdigris.protocol.SyncEnd;
import dev.verdigris.protocol.SyncId;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.store.Replication;
import dev.verdigris.sync.DependencyAnnouncer;
import dev.verdigris.wire.Decoded;
import dev.verdigris.wire.SyncCodec;
import dev.verdigris.wire.VerifyCodec;
import dev.verdigris.wire.WireFormat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Runs sync sessions over bidirectional streams. Each session has two virtual threads. The reader
/// passes frames to the event loop as flow control credit allows. The writer sends messages for the
/// event loop and serves requests from the database; it holds no transaction while it is blocked on
/// the stream.
///
/// All methods are called on the event loop and do not block, except [#accept], which is called on
/// a transport thread and returns when its session has ended.
public final class SyncSessions implements AutoCloseable {
  static final Duration OPEN_TIMEOUT = Duration.ofSeconds(5);
  static final Duration FIRST_FRAME_TIMEOUT = Duration.ofSeconds(5);
  static final Duration WRITE_TIMEOUT = Duration.ofSeconds(30);

  /// How long the remaining frames may take once the peer has finished. A node stops reading then,
  /// and QUIC does not always report that to a blocked writer.
  static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(2);

  /// A last resort: the state machine's own timer ends an idle session much earlier.
  static final Duration READ_TIMEOUT = Duration.ofMinutes(10);

  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(1);

  /// The read timeout during a snapshot transfer. The sender's keep-alives are much more frequent.
  static final Duration SNAPSHOT_TIMEOUT = Duration.ofMinutes(1);

  /// The maximum number of queued jobs per session. Exceeding it means that the state machine is
  /// not waiting for results, and aborts the session.
  static final int JOBS_MAX = 256;

  private static final System.Logger LOG = System.getLogger(SyncSessions.class.getName());

  private final QuicTransport transport;
  private final Replication store;
  private final Inbox inbox;
  private final SnapshotSender snapshotSender;
  private final SnapshotReceiver snapshotReceiver;
  private final ContentGuard guard;
  private final Map<SyncId, Session> sessions = new ConcurrentHashMap<>();
  private final LargeRowLimits largeRows;
  private final AtomicLong accepted = new AtomicLong();

  public SyncSessions(
      QuicTransport transport,
      Replication store,
      Inbox inbox,
      SnapshotSender snapshotSender,
      SnapshotReceiver snapshotReceiver,
      ContentGuard guard,
      LargeRowLimits largeRows) {
    this.transport = transport;
    this.store = store;
    this.inbox = inbox;
    this.snapshotSender = snapshotSender;
    this.snapshotReceiver = snapshotReceiver;
    this.guard = guard;
    this.largeRows = largeRows;
  }

  public void open(SyncId id, NodeAddress to, SyncMessage.Start first) {
    InetSocketAddress address = Addresses.socket(to);
    var session = new Session(id, address);
    sessions.put(id, session);
    session.jobs.add(new Job.Send(first));
    Thread.ofVirtual()
        .name("sync-client-" + id.number())
        .start(() -> {
          try (BiStream stream = transport.openBi(address, OPEN_TIMEOUT)) {
            session.run(stream);
          } catch (IOException _) {
            session.reportEnd(SyncEnd.BROKEN);
          } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
          } finally {
            sessions.remove(id);
          }
        });
  }

  /// Runs the server side of a session that a peer has opened.
  void accept(BiStream stream) throws MalformedFrameException, IOException, InterruptedException {
    byte[] frame = stream.read(FIRST_FRAME_TIMEOUT);
    if (frame == null) {
      return;
    }
    if (!(decode(frame) instanceof SyncMessage.Start start)) {
      throw new MalformedFrameException("the first message of a sync session is not Start");
    }
    if (start.digest() == VerifyCodec.START_DIGEST) {
      guard.serve(start, stream);
      return;
    }
    var session = new Session(new SyncId(SyncId.Role.SERVER, accepted.incrementAndGet()), null);
    sessions.put(session.id, session);
    try {
      if (inbox.put(
          new Inbox.Item.ForNode(
              new Input.SyncAccepted(
                  session.id, start, snapshotSender.offer(guard.allowsSnapshots()))))) {
        session.run(stream);
      }
    } finally {
      sessions.remove(session.id);
    }
  }

  public void send(SyncId id, SyncMessage message) {
    enqueue(id, new Job.Send(message));
  }

  public void serve(Effect.ServeChanges request) {
    enqueue(request.session(), new Job.Serve(request));
  }

  public void sendSnapshot(SyncId id) {
    enqueue(id, new Job.SendSnapshot());
  }

  public void requestSnapshot(SyncId id, long bytes) {
    enqueue(id, new Job.RequestSnapshot(bytes));
  }

  public void grant(SyncId id, int bytes) {
    Session session = sessions.get(id);
    if (session != null) {
      session.credit.release(bytes);
    }
  }

  /// Closes a completed or rejected session gracefully, after its queued messages are written.
  /// Aborts a session that ended for any other reason.
  public void close(SyncId id, SyncEnd end) {
    Session session = sessions.get(id);
    if (session == null) {
      return;
    }
    session.detached.set(true);
    if (end == SyncEnd.TIMED_OUT && session.peerAddress != null) {
      // A network path may deliver requests but not responses, for example if it drops all large
      // packets.
      transport.reconnect(session.peerAddress);
    }
    switch (end) {
      case DONE, REJECTED -> enqueue(id, new Job.Finish());
      case BROKEN, TIMED_OUT, MALFORMED, STORE_FAILED -> session.abort();
    }
  }

  private void enqueue(SyncId id, Job job) {
    Session session = sessions.get(id);
    if (session != null && !session.jobs.offer(job)) {
      session.abort();
    }
  }

  /// Returns the number of sessions that have not ended.
  int count() {
    return sessions.size();
  }

  private static @Nullable SyncMessage decode(byte[] frame) throws MalformedFrameException {
    try {
      return switch (SyncCodec.decode(
          FrameCompressor.decompress(frame, WireFormat.SYNC_BYTES_MAX))) {
        case Decoded.Known<SyncMessage>(var message, _) -> message;
        case Decoded.Unknown<SyncMessage> _ -> null;
      };
    } catch (MalformedMessageException malformed) {
      throw new MalformedFrameException(String.valueOf(malformed.getMessage()));
    }
  }

  private sealed interface Job {
    record Send(SyncMessage message) implements Job {}

    record Serve(Effect.ServeChanges request) implements Job {}

    record SendSnapshot() implements Job {}

    record RequestSnapshot(long bytes) implements Job {}

    record Finish() implements Job {}
  }

  /// The local side of one sync session.
  private final class Session {
    private final SyncId id;

    /// The peer's address, or null if the peer opened the session.
    private final @Nullable InetSocketAddress peerAddress;

    private final ArrayBlockingQueue<Job> jobs = new ArrayBlockingQueue<>(JOBS_MAX);
    private final Semaphore credit = new Semaphore(Effect.GrantSyncCredit.INITIAL_CREDIT_BYTES);

    /// Set once the state machine has closed the session or has been notified of its end.
    private final AtomicBoolean detached = new AtomicBoolean();

    private final AtomicBoolean finished = new AtomicBoolean();
    private final ChunkSize chunkSize = new ChunkSize();

    /// The announced size of the requested snapshot, or 0 if none was requested.
    private volatile long snapshotBytes;

    /// Whether the peer has sent its state, after which only changesets are large. Confined to the
    /// reader.
    private boolean hasPeerState;

    /// Null until the first request is served. Confined to the writer.
    private @Nullable DependencyAnnouncer dependencies;

    private volatile boolean aborted;
    private volatile @Nullable BiStream stream;
    private volatile @Nullable Thread reader;
    private volatile @Nullable Thread writer;

    Session(SyncId id, @Nullable InetSocketAddress peerAddress) {
      this.id = id;
      this.peerAddress = peerAddress;
    }

    /// Runs the reader and the writer until the session ends.
    void run(BiStream open) throws InterruptedException {
      stream = open;
      reader = Thread.currentThread();
      if (aborted) { // aborted while the stream was still being opened
        open.reset();
        return;
      }
      Thread writerThread =
          Thread.ofVirtual().name("sync-write-" + id.number()).unstarted(() -> write(open));
      writer = writerThread;
      writerThread.start();
      try {
        SyncEnd end = read(open);
        reportEnd(end);
        // If the peer closed its side gracefully, send the remaining frames and finish the stream.
        // Otherwise the stream can no longer be written.
        if (end != SyncEnd.DONE || !jobs.offer(new Job.Finish())) {
          writerThread.interrupt();
        }
        writerThread.join(DRAIN_TIMEOUT);
      } catch (InterruptedException interrupted) {
        // If the writer has finished the local side, further frames from the peer are irrelevant.
        if (!finished.get()) {
          throw interrupted;
        }
      } finally {
        writerThread.interrupt();
      }
    }

    private SyncEnd read(BiStream open) throws InterruptedException {
      try (LargeRowLimits.Transfer transfer = largeRows.startReceiving()) {
        open.setFrameAdmission(transfer::admit);
        while (receive(open, transfer)) {
          // A large changeset takes all credit. Do not read another one before it is applied.
          credit.acquire();
          credit.release();
        }
        return SyncEnd.DONE;
      } catch (MalformedFrameException malformed) {
        open.reject(malformed);
        return SyncEnd.MALFORMED;
      } catch (IOException _) {
        return SyncEnd.BROKEN;
      }
    }

    /// Passes one message to the event loop. Returns false if the session has ended.
    private boolean receive(BiStream open, LargeRowLimits.Transfer transfer)
        throws MalformedFrameException, IOException, InterruptedException {
      byte[] frame = readFrame(open);
      if (frame == null) {
        return false;
      }
      if (hasPeerState && !largeRows.canHold(FrameCompressor.decompressedBytes(frame))) {
        return true;
      }
      if (!transfer.admit(FrameCompressor.decompressedBytes(frame))) {
        throw new IOException("another session is receiving large rows");
      }
      SyncMessage message = decode(frame);
      if (message instanceof SyncMessage.State) {
        hasPeerState = true;
        open.setFrameFilter(largeRows::canHold);
      } else if (message instanceof SyncMessage.Changes changes) {
        credit.acquire(Effect.GrantSyncCredit.costOf(changes));
      }
      if (snapshotBytes > 0) {
        message = readSnapshot(open, message);
      }
      return message == null || submit(new Input.SyncReceived(id, message));
    }

    /// On a slow link, a large row can take longer than the state machine waits for a silent peer.
    private byte @Nullable [] readFrame(BiStream open) throws IOException, InterruptedException {
      while (true) {
        try {
          return open.read(PROGRESS_INTERVAL);
        } catch (SocketTimeoutException timeout) {
          if (open.silence().compareTo(READ_TIMEOUT) > 0) {
            throw timeout;
          }
          if (open.silence().compareTo(PROGRESS_INTERVAL) < 0) {
            submit(new Input.SyncReceiving(id));
          }
        }
      }
    }

    /// Reads until the snapshot is complete or the peer reports that there is none.
    ///
    /// @return the message for the state machine, or null if the node will restart from the
    ///     snapshot
    private @Nullable SyncMessage readSnapshot(BiStream open, @Nullable SyncMessage first)
        throws MalformedFrameException, IOException, InterruptedException {
      SyncMessage message = first;
      try (SnapshotReceiver.Download download = snapshotReceiver.new Download(snapshotBytes)) {
        while (message instanceof SyncMessage.SnapshotPart(var bytes)) {
          download.add(bytes);
          byte[] frame = open.read(SNAPSHOT_TIMEOUT);
          message = frame == null ? null : decode(frame);
        }
        snapshotBytes = 0;
        if (!(message instanceof SyncMessage.SnapshotDone(var totalBytes))) {
          throw new MalformedFrameException("the snapshot ended without a SnapshotDone message");
        }
        return download.finish(totalBytes) ? null : new SyncMessage.SnapshotDone(0);
      } catch (MalformedMessageException malformed) {
        throw new MalformedFrameException(String.valueOf(malformed.getMessage()));
      } catch (IOException failure) {
        LOG.log(
            System.Logger.Level.WARNING,
            "snapshot download failed reason={0}",
            FailureReason.of(failure));
        throw failure;
      }
    }

    private void requestSnapshotIfUseful(BiStream open, long bytes)
        throws IOException, InterruptedException {
      if (snapshotReceiver.shouldRequest(bytes)) {
        snapshotBytes = bytes;
        open.write(SyncCodec.encode(new SyncMessage.WantSnapshot()), WRITE_TIMEOUT);
      } else {
        submit(new Input.SyncReceived(id, new SyncMessage.SnapshotDone(0)));
      }
    }

    private void write(BiStream open) {
      try {
        while (true) {
          switch (jobs.take()) {
            case Job.Send(var message) -> open.write(SyncCodec.encode(message), WRITE_TIMEOUT);
            case Job.Serve(var request) -> serve(open, request);
            case Job.SendSnapshot _ -> {
              if (guard.allowsSnapshots()) {
                snapshotSender.sendSnapshot(open);
              } else {
                open.write(SyncCodec.encode(new SyncMessage.SnapshotDone(0)), WRITE_TIMEOUT);
              }
              submit(new Input.SyncServed(id));
            }
            case Job.RequestSnapshot(var bytes) -> requestSnapshotIfUseful(open, bytes);
            case Job.Finish _ -> {
              open.finish();
              finished.set(true);
              interruptReader();
              return;
            }
          }
        }
      } catch (IOException | UncheckedIOException _) {
        reportEnd(SyncEnd.BROKEN);
        open.reset();
      } catch (RuntimeException failure) { // the local data cannot be read or encoded
        LOG.log(
            System.Logger.Level.WARNING, "cannot read or encode data for a sync session", failure);
        reportEnd(SyncEnd.STORE_FAILED);
        open.reset();
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }

    private void serve(BiStream open, Effect.ServeChanges request)
        throws IOException, InterruptedException {
      if (dependencies == null) {
        dependencies = new DependencyAnnouncer(store.actor(), request.baseline());
      }
      try (FrameCompressor compressor = open.acceptsCompression() ? new FrameCompressor() : null;
          LargeRowLimits.Transfer transfer = largeRows.startSending()) {
        store.read(
            request.needs(),
            new ChangesetWriter(store, guard, transfer, open, compressor, chunkSize, dependencies));
      }
      open.write(SyncCodec.encode(new SyncMessage.RequestDone()), WRITE_TIMEOUT);
      submit(new Input.SyncServed(id));
    }

    private boolean submit(Input input) throws InterruptedException {
      return !detached.get() && inbox.put(new Inbox.Item.ForNode(input));
    }

    /// Notifies the state machine that the session has ended, unless it already knows.
    private void reportEnd(SyncEnd end) {
      if (!detached.getAndSet(true)) {
        inbox.submit(new Input.SyncClosed(id, end));
      }
    }

    private void interruptReader() {
      Thread readerThread = reader;
      if (readerThread != null) {
        readerThread.interrupt();
      }
    }

    private void abort() {
      detached.set(true);
      aborted = true;
      BiStream open = stream;
      if (open != null) {
        open.reset();
      }
      Thread writerThread = writer;
      if (writerThread != null) {
        writerThread.interrupt();
      }
      interruptReader();
    }
  }

  /// Aborts all sessions, and waits until no snapshot is being sent or received.
  @Override
  public void close() {
    sessions.values().forEach(Session::abort);
    snapshotSender.close();
    snapshotReceiver.close();
  }
}
