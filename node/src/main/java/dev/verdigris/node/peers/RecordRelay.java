package dev.verdigris.node.peers;

import dev.verdigris.net.MalformedFrameException;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.StoreException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;

/// Carries protected records that withdraw access, such as revocations, past a database that cannot
/// be written. See `docs/design/security.md#revocation`.
///
/// While a node cannot apply changes, it asks a random peer for the records that it lacks, and keeps
/// them in memory. Deletions are not relayed, so a followed space must only ever withdraw access.
/// Thread-safe.
public final class RecordRelay {
  public static final Duration POLL_PERIOD = Duration.ofSeconds(2);

  /// The message kinds, which share their numbering with those in `WireFormat`.
  private static final int RECORDS_REQUEST = 70;

  private static final int RECORDS = 71;

  /// Further records of a space are not relayed.
  private static final int RECORDS_MAX = 20_000;

  /// A message ends after this size. The next request gets the remaining records.
  private static final int MESSAGE_BYTES = 256 << 10;

  /// Longer records are not relayed.
  private static final int RECORD_CHARS_MAX = 16 << 10;

  /// How long records stay in memory once the database accepts changes, so that sync can bring them.
  private static final long RETENTION_NANOS = Duration.ofMinutes(10).toNanos();

  /// Further requests get no response, and are repeated.
  private static final int RESPONSES_MAX = 4;

  /// An announcement goes to this many peers at once, and to as many with each poll. The transport would
  /// drop most of the messages of a node that dialed a large cluster at once.
  private static final int ANNOUNCED_PEERS_MAX = 64;

  /// What the relay needs of its node.
  public interface Host {
    InetSocketAddress address();

    /// Returns the other members that have not been declared down.
    List<InetSocketAddress> peers();

    Map<String, String> stored(String space);

    /// Returns whether changes from peers currently fail, or wait for the disk.
    boolean isUnableToApply();

    void send(InetSocketAddress to, byte[] frame);
  }

  private record Followed(Map<String, String> received, Runnable listener) {}

  /// Announced records, and the peers that have yet to be sent the latest of them.
  private record Announcement(Map<String, String> records, SequencedSet<InetSocketAddress> peers) {}

  private interface Fields {
    void write(DataOutputStream out) throws IOException;
  }

  private final Host host;
  private final Map<String, Followed> spaces = new ConcurrentHashMap<>();
  private final Map<String, Announcement> announcements = new HashMap<>(); // guarded by itself
  private final Semaphore responses = new Semaphore(RESPONSES_MAX);
  private volatile long lastNeededNanos = System.nanoTime();

  public RecordRelay(Host host) {
    this.host = host;
  }

  /// Relays a space in both directions, for the rest of this actor's lifetime.
  ///
  /// @param listener runs on a thread of the transport when records have arrived, and must not block
  public void follow(String space, Runnable listener) {
    spaces.put(space, new Followed(new ConcurrentHashMap<>(), listener));
  }

  /// Returns the records of a space that have arrived past the database.
  public Map<String, String> received(String space) {
    Followed followed = spaces.get(space);
    return followed == null ? Map.of() : Map.copyOf(followed.received());
  }

  /// Sends records that this node cannot store to all running members, best effort.
  public void announce(String space, Map<String, String> records) {
    var peers = new ArrayList<>(host.peers());
    Collections.shuffle(peers);
    synchronized (announcements) {
      Announcement pending =
          announcements.computeIfAbsent(
              space, _ -> new Announcement(new HashMap<>(), new LinkedHashSet<>()));
      pending.records().putAll(records);
      pending.peers().addAll(peers);
    }
    continueAnnouncements();
  }

  private void continueAnnouncements() {
    var due = new ArrayList<Map.Entry<InetSocketAddress, byte[]>>();
    synchronized (announcements) {
      announcements.forEach((space, pending) -> {
        byte[] frame = encodeRecords(space, pending.records());
        for (int i = Math.min(pending.peers().size(), ANNOUNCED_PEERS_MAX); i > 0; i--) {
          due.add(Map.entry(pending.peers().removeFirst(), frame));
        }
      });
      announcements.values().removeIf(pending -> pending.peers().isEmpty());
    }
    due.forEach(each -> host.send(each.getKey(), each.getValue()));
  }

  /// Call this every [#POLL_PERIOD].
  public void poll() {
    continueAnnouncements();
    if (!host.isUnableToApply()) {
      if (System.nanoTime() - lastNeededNanos > RETENTION_NANOS) {
        spaces.values().forEach(each -> each.received().clear());
      }
      return;
    }
    lastNeededNanos = System.nanoTime();
    List<InetSocketAddress> peers = host.peers();
    if (!peers.isEmpty()) {
      InetSocketAddress peer = peers.get(ThreadLocalRandom.current().nextInt(peers.size()));
      spaces.keySet().forEach(space -> host.send(peer, encodeRequest(space)));
    }
  }

  static boolean accepts(byte[] frame) {
    return frame.length > 0 && (frame[0] == RECORDS_REQUEST || frame[0] == RECORDS);
  }

  /// Handles a frame that this class [#accepts]. Does not block.
  void receive(byte[] frame) throws MalformedFrameException {
    var in = new DataInputStream(new ByteArrayInputStream(frame));
    try {
      int kind = in.readByte();
      String space = in.readUTF();
      Followed followed = spaces.get(space);
      if (followed != null && kind == RECORDS) {
        receiveRecords(in, followed);
      } else if (followed != null) {
        receiveRequest(in, space);
      }
    } catch (IOException malformed) {
      throw new MalformedFrameException("invalid message about relayed records: " + malformed);
    }
  }

  private void receiveRecords(DataInputStream in, Followed followed) throws IOException {
    var records = new HashMap<String, String>();
    for (int left = in.readUnsignedShort(); left > 0; left--) {
      records.put(in.readUTF(), in.readUTF());
    }
    if (!records.isEmpty() && followed.received().size() < RECORDS_MAX) {
      lastNeededNanos = System.nanoTime();
      followed.received().putAll(records);
      followed.listener().run();
    }
  }

  private void receiveRequest(DataInputStream in, String space) throws IOException {
    var sender =
        new InetSocketAddress(
            InetAddress.getByAddress(in.readNBytes(in.readUnsignedByte())), in.readUnsignedShort());
    var known = new HashSet<Long>();
    for (int left = in.readUnsignedShort(); left > 0; left--) {
      known.add(in.readLong());
    }
    if (responses.tryAcquire()) {
      Thread.ofVirtual().name("record-relay").start(() -> respond(sender, space, known));
    }
  }

  private void respond(InetSocketAddress to, String space, Set<Long> known) {
    try {
      Map<String, String> missing = all(space);
      missing.entrySet().removeIf(each -> known.contains(hash(each)));
      if (!missing.isEmpty()) {
        host.send(to, encodeRecords(space, missing));
      }
    } finally {
      responses.release();
    }
  }

  private Map<String, String> all(String space) {
    var all = new HashMap<String, String>();
    try {
      all.putAll(host.stored(space));
    } catch (StoreException | SqliteException _) {
      // A database that cannot even be read must not keep its node from asking.
    }
    all.putAll(received(space));
    return all;
  }

  private byte[] encodeRequest(String space) {
    List<Long> known =
        all(space).entrySet().stream().limit(2L * RECORDS_MAX).map(RecordRelay::hash).toList();
    return encode(
        RECORDS_REQUEST,
        space,
        out -> {
          byte[] ip = host.address().getAddress().getAddress();
          out.writeByte(ip.length);
          out.write(ip);
          out.writeShort(host.address().getPort());
          out.writeShort(known.size());
          for (long each : known) {
            out.writeLong(each);
          }
        });
  }

  private static byte[] encodeRecords(String space, Map<String, String> records) {
    var selected = new HashMap<String, String>();
    int size = 0;
    for (Map.Entry<String, String> each : records.entrySet()) {
      int chars = each.getKey().length() + each.getValue().length();
      if (chars <= RECORD_CHARS_MAX && size < MESSAGE_BYTES && selected.size() < RECORDS_MAX) {
        selected.put(each.getKey(), each.getValue());
        size += chars;
      }
    }
    return encode(
        RECORDS,
        space,
        out -> {
          out.writeShort(selected.size());
          for (Map.Entry<String, String> each : selected.entrySet()) {
            out.writeUTF(each.getKey());
            out.writeUTF(each.getValue());
          }
        });
  }

  private static byte[] encode(int kind, String space, Fields fields) {
    var bytes = new ByteArrayOutputStream();
    try (var out = new DataOutputStream(bytes)) {
      out.writeByte(kind);
      out.writeUTF(space);
      fields.write(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  private static long hash(Map.Entry<String, String> record) {
    byte[] text = (record.getKey() + "\n" + record.getValue()).getBytes(StandardCharsets.UTF_8);
    return UUID.nameUUIDFromBytes(text).getLeastSignificantBits();
  }
}
