package dev.verdigris.node.peers;

import dev.verdigris.crr.versions.ChunkSink;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.MalformedMessage;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.net.BiStream;
import dev.verdigris.net.MalformedFrame;
import dev.verdigris.net.QuicTransport;
import dev.verdigris.node.loop.Inbox;
import dev.verdigris.node.transport.Addresses;
import dev.verdigris.node.transport.FrameCompressor;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Input;
import dev.verdigris.protocol.Need;
import dev.verdigris.protocol.SyncEnd;
import dev.verdigris.protocol.SyncId;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.store.Replication;
import dev.verdigris.wire.Decoded;
import dev.verdigris.wire.SyncCodec;
import dev.verdigris.wire.WireFormat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Carries sync sessions over streams. Each has two virtual threads: one reads frames and gives
/// them to the loop as far as they are granted, one writes what the loop asks for and serves needs
/// from the database, holding no transaction while the stream makes it wait.
///
/// The methods are called on the loop's thread and do not block; only [#accept] is called on a
/// thread of the transport and returns when its session is over.
public final class SyncSessions implements AutoCloseable {
  static final Duration OPEN_TIMEOUT = Duration.ofSeconds(5);
  static final Duration FIRST_FRAME_TIMEOUT = Duration.ofSeconds(5);
  static final Duration WRITE_TIMEOUT = Duration.ofSeconds(30);

  /// The node's own timer ends a silent session long before.
  static final Duration READ_TIMEOUT = Duration.ofMinutes(10);

  /// A peer that gives a snapshot says something much more often.
  static final Duration SNAPSHOT_TIMEOUT = Duration.ofMinutes(1);

  /// What the loop may ask of a session before it is done; more means that the node asks without
  /// waiting for answers, and the session is broken off.
  static final int JOBS_MAX = 256;

  private static final System.Logger LOG = System.getLogger(SyncSessions.class.getName());

  private final QuicTransport transport;
  private final Replication store;
  private final Inbox inbox;
  private final SnapshotSender giver;
  private final SnapshotReceiver taker;
  private final Map<SyncId, Session> sessions = new ConcurrentHashMap<>();
  private final AtomicLong accepted = new AtomicLong();

  public SyncSessions(
      QuicTransport transport,
      Replication store,
      Inbox inbox,
      SnapshotSender giver,
      SnapshotReceiver taker) {
    this.transport = transport;
    this.store = store;
    this.inbox = inbox;
    this.giver = giver;
    this.taker = taker;
  }

  public void open(SyncId id, NodeAddress to, SyncMessage.Start first) {
    InetSocketAddress address = Addresses.socket(to);
    var session = new Session(id, address);
    sessions.put(id, session);
    session.jobs.add(new Job.Send(first));
    Thread.ofVirtual()
        .name("sync-client-" + id.number())
        .start(
            () -> {
              try (BiStream stream = transport.openBi(address, OPEN_TIMEOUT)) {
                session.converse(stream);
              } catch (IOException _) {
                session.over(SyncEnd.BROKEN);
              } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
              } finally {
                sessions.remove(id);
              }
            });
  }

  /// Holds the server's end of a conversation that a peer opened.
  void accept(BiStream stream) throws MalformedFrame, IOException, InterruptedException {
    byte[] frame = stream.read(FIRST_FRAME_TIMEOUT);
    if (frame == null) {
      return;
    }
    if (!(decode(frame) instanceof SyncMessage.Start start)) {
      throw new MalformedFrame("a sync that does not begin with Start");
    }
    var session = new Session(new SyncId(SyncId.Role.SERVER, accepted.incrementAndGet()), null);
    sessions.put(session.id, session);
    try {
      if (inbox.put(
          new Inbox.Item.ForNode(new Input.SyncAccepted(session.id, start, giver.offer())))) {
        session.converse(stream);
      }
    } finally {
      sessions.remove(session.id);
    }
  }

  public void send(SyncId id, SyncMessage message) {
    job(id, new Job.Send(message));
  }

  public void serve(SyncId id, List<Need> needs) {
    job(id, new Job.Serve(needs));
  }

  public void giveSnapshot(SyncId id) {
    job(id, new Job.GiveSnapshot());
  }

  public void takeSnapshot(SyncId id, long bytes) {
    job(id, new Job.TakeSnapshot(bytes));
  }

  public void grant(SyncId id, int bytes) {
    Session session = sessions.get(id);
    if (session != null) {
      session.granted.release(bytes);
    }
  }

  /// Ends the session in good order if it is done or refused, once what was asked before is
  /// written; breaks it off otherwise.
  public void close(SyncId id, SyncEnd end) {
    Session session = sessions.get(id);
    if (session == null) {
      return;
    }
    session.forgotten.set(true);
    if (end == SyncEnd.TIMED_OUT && session.dialled != null) {
      // A path may carry questions and no answers, such as when it loses all large packets.
      transport.renew(session.dialled);
    }
    switch (end) {
      case DONE, REJECTED -> job(id, new Job.Finish());
      case BROKEN, TIMED_OUT, MALFORMED, STORE_FAILED -> session.breakOff();
    }
  }

  private void job(SyncId id, Job job) {
    Session session = sessions.get(id);
    if (session != null && !session.jobs.offer(job)) {
      session.breakOff();
    }
  }

  private static @Nullable SyncMessage decode(byte[] frame) throws MalformedFrame {
    try {
      return switch (SyncCodec.decode(FrameCompressor.unpack(frame, WireFormat.SYNC_BYTES_MAX))) {
        case Decoded.Known<SyncMessage>(var message, _) -> message;
        case Decoded.Unknown<SyncMessage> _ -> null;
      };
    } catch (MalformedMessage malformed) {
      throw new MalformedFrame(String.valueOf(malformed.getMessage()));
    }
  }

  private sealed interface Job {
    record Send(SyncMessage message) implements Job {}

    record Serve(List<Need> needs) implements Job {}

    record GiveSnapshot() implements Job {}

    record TakeSnapshot(long bytes) implements Job {}

    record Finish() implements Job {}
  }

  /// One end of one conversation.
  private final class Session {
    private final SyncId id;

    /// Null if the peer dialled us.
    private final @Nullable InetSocketAddress dialled;

    private final ArrayBlockingQueue<Job> jobs = new ArrayBlockingQueue<>(JOBS_MAX);
    private final Semaphore granted = new Semaphore(Effect.GrantSync.BYTES_AT_START);

    /// Set once the node wants to hear no more of the session, or was told of its end.
    private final AtomicBoolean forgotten = new AtomicBoolean();

    private final AtomicBoolean finished = new AtomicBoolean();
    private final ChunkSize chunkSize = new ChunkSize();

    /// How large the snapshot is that we have asked for; 0 if we have not.
    private volatile long snapshotBytes;

    private volatile boolean brokenOff;
    private volatile @Nullable BiStream stream;
    private volatile @Nullable Thread reader;
    private volatile @Nullable Thread writer;

    Session(SyncId id, @Nullable InetSocketAddress dialled) {
      this.id = id;
      this.dialled = dialled;
    }

    /// Runs both directions until the session is over.
    void converse(BiStream open) throws InterruptedException {
      stream = open;
      reader = Thread.currentThread();
      if (brokenOff) { // while the stream was being opened: there was nothing to break yet
        open.reset();
        return;
      }
      Thread writing =
          Thread.ofVirtual().name("sync-write-" + id.number()).unstarted(() -> write(open));
      writer = writing;
      writing.start();
      try {
        SyncEnd end = read(open);
        over(end);
        // A peer that ended in good order still gets our last frames and our end. Otherwise
        // there is nothing left to write to.
        if (end != SyncEnd.DONE || !jobs.offer(new Job.Finish())) {
          writing.interrupt();
        }
        writing.join(WRITE_TIMEOUT);
      } catch (InterruptedException interrupted) {
        // The writer has finished our half: what the peer may still say is of no interest.
        if (!finished.get()) {
          throw interrupted;
        }
      } finally {
        writing.interrupt();
      }
    }

    private SyncEnd read(BiStream open) throws InterruptedException {
      try {
        byte[] frame = open.read(READ_TIMEOUT);
        while (frame != null) {
          SyncMessage message = decode(frame);
          if (message instanceof SyncMessage.Changes changes) {
            granted.acquire(Effect.GrantSync.costOf(changes));
          }
          if (snapshotBytes > 0) {
            message = readSnapshot(open, message);
          }
          if (message != null && !tell(new Input.SyncReceived(id, message))) {
            return SyncEnd.DONE;
          }
          frame = open.read(READ_TIMEOUT);
        }
        return SyncEnd.DONE;
      } catch (MalformedFrame malformed) {
        open.reject(malformed);
        return SyncEnd.MALFORMED;
      } catch (IOException _) {
        return SyncEnd.BROKEN;
      }
    }

    /// Reads on until the snapshot is here or there is none.
    ///
    /// @return what the node hears of it, which is nothing if it begins anew
    private @Nullable SyncMessage readSnapshot(BiStream open, @Nullable SyncMessage first)
        throws MalformedFrame, IOException, InterruptedException {
      SyncMessage message = first;
      try (SnapshotReceiver.Arrival arrival = taker.new Arrival(snapshotBytes)) {
        while (message instanceof SyncMessage.SnapshotPart(var bytes)) {
          arrival.add(bytes);
          byte[] frame = open.read(SNAPSHOT_TIMEOUT);
          message = frame == null ? null : decode(frame);
        }
        snapshotBytes = 0;
        if (!(message instanceof SyncMessage.SnapshotDone(var all))) {
          throw new MalformedFrame("a snapshot without its end");
        }
        return arrival.end(all) ? null : new SyncMessage.SnapshotDone(0);
      } catch (MalformedMessage malformed) {
        throw new MalformedFrame(String.valueOf(malformed.getMessage()));
      } catch (IOException brokenOff) {
        LOG.log(
            System.Logger.Level.WARNING,
            "the snapshot of a peer broke off reason={0}",
            String.valueOf(brokenOff.getMessage()));
        throw brokenOff;
      }
    }

    private void askForSnapshot(BiStream open, long bytes)
        throws IOException, InterruptedException {
      if (taker.wants(bytes)) {
        snapshotBytes = bytes;
        open.write(SyncCodec.encode(new SyncMessage.WantSnapshot()), WRITE_TIMEOUT);
      } else {
        tell(new Input.SyncReceived(id, new SyncMessage.SnapshotDone(0)));
      }
    }

    private void write(BiStream open) {
      try {
        while (true) {
          switch (jobs.take()) {
            case Job.Send(var message) -> open.write(SyncCodec.encode(message), WRITE_TIMEOUT);
            case Job.Serve(var needs) -> serve(open, needs);
            case Job.GiveSnapshot _ -> {
              giver.give(open);
              tell(new Input.SyncServed(id));
            }
            case Job.TakeSnapshot(var bytes) -> askForSnapshot(open, bytes);
            case Job.Finish _ -> {
              open.finish();
              finished.set(true);
              interruptReader();
              return;
            }
          }
        }
      } catch (IOException | UncheckedIOException _) {
        over(SyncEnd.BROKEN);
        open.reset();
      } catch (RuntimeException failure) { // what is held cannot be read, or not be written
        LOG.log(System.Logger.Level.WARNING, "sync read failed", failure);
        over(SyncEnd.STORE_FAILED);
        open.reset();
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }

    private void serve(BiStream open, List<Need> needs) throws IOException, InterruptedException {
      try (FrameCompressor packer = open.takesPacked() ? new FrameCompressor() : null) {
        store.read(needs, new Delivery(open, packer, chunkSize));
      }
      open.write(SyncCodec.encode(new SyncMessage.RequestDone()), WRITE_TIMEOUT);
      tell(new Input.SyncServed(id));
    }

    private boolean tell(Input input) throws InterruptedException {
      return !forgotten.get() && inbox.put(new Inbox.Item.ForNode(input));
    }

    /// Tells the node that the session is over, unless it knows.
    private void over(SyncEnd end) {
      if (forgotten.getAndSet(true)) {
        return;
      }
      try {
        inbox.put(new Inbox.Item.ForNode(new Input.SyncClosed(id, end)));
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }

    private void interruptReader() {
      Thread reading = reader;
      if (reading != null) {
        reading.interrupt();
      }
    }

    private void breakOff() {
      forgotten.set(true);
      brokenOff = true;
      BiStream open = stream;
      if (open != null) {
        open.reset();
      }
      Thread writing = writer;
      if (writing != null) {
        writing.interrupt();
      }
      interruptReader();
    }
  }

  /// Writes what is read for a peer to its stream, no faster than clients can bear.
  private final class Delivery implements ChunkSink {
    private final BiStream to;
    private final @Nullable FrameCompressor packer;
    private final ChunkSize chunkSize;
    private final SyncThrottle pace = new SyncThrottle(Runtime.getRuntime().availableProcessors());
    private long workingSince = System.nanoTime();

    Delivery(BiStream to, @Nullable FrameCompressor packer, ChunkSize chunkSize) {
      this.to = to;
      this.packer = packer;
      this.chunkSize = chunkSize;
    }

    @Override
    public int chunkBytes() {
      return chunkSize.bytes();
    }

    @Override
    public void accept(Changeset changeset) {
      try {
        byte[] frame = SyncCodec.encode(new SyncMessage.Changes(changeset));
        byte[] sent = packer == null ? frame : packer.pack(frame);
        long now = System.nanoTime();
        long pause = pace.pauseAfter(now - workingSince, store.clientWrites(), now);
        if (pause > 0) {
          Thread.sleep(Duration.ofNanos(pause));
        }
        long sentSince = System.nanoTime();
        to.write(sent, WRITE_TIMEOUT);
        workingSince = System.nanoTime();
        if (changeset instanceof Changeset.Full full && !full.isWhole()) {
          chunkSize.took(workingSince - sentSince);
        }
      } catch (IOException failure) {
        throw new UncheckedIOException(failure);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        throw new UncheckedIOException(new IOException("stopped"));
      }
    }
  }

  /// Breaks every session off, and waits until no snapshot is being made or taken.
  @Override
  public void close() {
    sessions.values().forEach(Session::breakOff);
    giver.close();
    taker.close();
  }
}
