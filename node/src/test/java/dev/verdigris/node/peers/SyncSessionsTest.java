package dev.verdigris.node.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorRecords;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.PartialVersion;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SeqRange;
import dev.verdigris.model.SqlValue;
import dev.verdigris.model.Timestamp;
import dev.verdigris.model.VersionRange;
import dev.verdigris.net.BiStream;
import dev.verdigris.net.QuicTransport;
import dev.verdigris.net.TransportConfig;
import dev.verdigris.net.TransportLimits;
import dev.verdigris.net.TransportTimes;
import dev.verdigris.net.tls.TlsIdentity;
import dev.verdigris.node.lifecycle.ShutdownStack;
import dev.verdigris.node.loop.Inbox;
import dev.verdigris.node.loop.InboxReader;
import dev.verdigris.node.settings.StorageSettings;
import dev.verdigris.node.storage.Stores;
import dev.verdigris.node.transport.Addresses;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Input;
import dev.verdigris.protocol.Need;
import dev.verdigris.protocol.SyncEnd;
import dev.verdigris.protocol.SyncId;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.protocol.SyncState;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.ReaperConfig;
import dev.verdigris.store.database.Store;
import dev.verdigris.time.HybridClock;
import dev.verdigris.wire.SyncCodec;
import dev.verdigris.wire.WireFormat;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class SyncSessionsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final SyncMessage.Start START =
      new SyncMessage.Start(new ActorId(0, 7), ClusterId.DEFAULT, Timestamp.ZERO, 1);

  @TempDir Path directory;
  private final Inbox inbox = new Inbox();
  private final ShutdownStack resources = new ShutdownStack();
  private SyncSessions sessions;
  private QuicTransport transport;
  private Store store;

  /// Starts a node without an event loop. The test reads the inbox, and the node connects to
  /// itself.
  @BeforeEach
  void start() throws Exception {
    var config = StorageSettings.of(directory.resolve("db.sqlite"));
    store =
        resources.add(
            "store", Stores.open(config, ReaperConfig.OFF, new HybridClock(() -> 1), _ -> {}));
    var anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    var link = new PeerLink(inbox);
    transport =
        resources.add(
            "transport",
            QuicTransport.start(
                new TransportConfig(
                    anyPort, anyPort, 0, TransportTimes.DEFAULT, TransportLimits.DEFAULT, true),
                TlsIdentity.ephemeral(),
                link));
    sessions = resources.add("syncs", TestSyncSessions.withoutSnapshots(transport, store, inbox));
    link.attach(transport, sessions);
  }

  @AfterEach
  void stop() {
    resources.close();
  }

  private Input next() throws InterruptedException {
    return InboxReader.nextInput(inbox);
  }

  private BiStream connect() throws Exception {
    BiStream client = transport.openBi(transport.localAddress(), TIMEOUT);
    client.write(SyncCodec.encode(START), TIMEOUT);
    return client;
  }

  @Test
  void clientThatHalfClosesReceivesRemainingFramesAndEndOfStream() throws Exception {
    try (BiStream client = connect()) {
      var id = ((Input.SyncAccepted) next()).session();
      sessions.send(id, new SyncMessage.State(Timestamp.ZERO, new SyncState(new TreeMap<>())));
      client.finish();
      assertThat(next()).isEqualTo(new Input.SyncClosed(id, SyncEnd.DONE));
      assertThat(client.read(TIMEOUT)).isNotNull();
      assertThat(client.read(TIMEOUT)).isNull();
    }
  }

  @Test
  void senderEndsSoonAfterItsPeerHasFinishedAndStoppedReading() throws Exception {
    try (BiStream client = connect()) {
      var id = ((Input.SyncAccepted) next()).session();
      for (int version = 1; version <= 4; version++) {
        sessions.send(id, changes(version, 4 << 20));
      }
      client.finish();

      await().atMost(SyncSessions.WRITE_TIMEOUT.dividedBy(2)).until(() -> sessions.count() == 0);
    }
  }

  @Test
  void encodingFailureEndsSessionOnBothSides() throws Exception {
    var partials = new TreeMap<DbVersion, PartialVersion>();
    for (long version = 1; version <= WireFormat.PARTIALS_PER_STATE_MAX + 1; version++) {
      partials.put(new DbVersion(version), new PartialVersion(RangeSet.EMPTY, Seq.ZERO));
    }
    var versions =
        new TreeMap<>(
            Map.of(
                new ActorId(0, 1),
                new ActorVersions(partials.lastKey(), RangeSet.EMPTY, partials)));
    try (BiStream client = connect()) {
      var id = ((Input.SyncAccepted) next()).session();
      sessions.send(id, new SyncMessage.State(Timestamp.ZERO, new SyncState(versions)));
      assertThat(next()).isEqualTo(new Input.SyncClosed(id, SyncEnd.STORE_FAILED));
      assertThatThrownBy(() -> client.read(TIMEOUT)).isInstanceOf(IOException.class);
    }
  }

  @Test
  void oversizedChangesetIsDeliveredAndNextOneWaitsForCredit() throws Exception {
    var client = new SyncId(SyncId.Role.CLIENT, 1);
    sessions.open(client, Addresses.of(transport.localAddress()), START);
    var server = ((Input.SyncAccepted) next()).session();
    var large = changes(1, 3 * Effect.GrantSyncCredit.INITIAL_CREDIT_BYTES);
    var small = changes(2, 10);
    sessions.send(server, large);
    sessions.send(server, small);
    assertThat(next()).isEqualTo(new Input.SyncReceived(client, large));
    assertThat(InboxReader.poll(Duration.ofMillis(200), inbox))
        .as("the credit is exhausted")
        .isNull();
    sessions.grant(client, Effect.GrantSyncCredit.costOf(large.changeset()));
    assertThat(next()).isEqualTo(new Input.SyncReceived(client, small));
  }

  @Test
  void chunkSizeGrowsForFastPeer() throws Exception {
    store.applySchema(Deadline.NONE, List.of("CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL)"));
    store.transact(
        Deadline.NONE,
        session ->
            session.execute(
                "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 200000)"
                    + " INSERT INTO t SELECT i FROM n"));
    try (BiStream client = connect()) {
      var id = ((Input.SyncAccepted) next()).session();
      sessions.serve(
          new Effect.ServeChanges(
              id,
              List.of(new Need.Whole(store.actor(), VersionRange.single(new DbVersion(1)))),
              ActorRecords.of(store.versionVector())));
      int first = 0;
      int largest = 0;
      byte[] frame = client.read(TIMEOUT);
      while (frame != null && frame.length > 1) { // the last frame is the one-byte RequestDone
        first = first == 0 ? frame.length : first;
        largest = Math.max(largest, frame.length);
        frame = client.read(TIMEOUT);
      }
      assertThat(first).isPositive();
      assertThat(largest).isGreaterThan(3 * first);
    }
  }

  @Test
  void sessionAbortedWhileOpeningNeverStarts() throws Exception {
    var aborted = new SyncId(SyncId.Role.CLIENT, 1);
    var to = Addresses.of(transport.localAddress());
    // While the transport's threads wait, the stream cannot open before the session is aborted.
    var isAborted = new CompletableFuture<Boolean>();
    Stream.generate(transport::eventLoop)
        .limit(64)
        .distinct()
        .forEach(loop -> loop.execute(isAborted::join));
    try {
      sessions.open(aborted, to, START);
      sessions.close(aborted, SyncEnd.TIMED_OUT);
    } finally {
      isAborted.complete(true);
    }
    var other =
        new SyncMessage.Start(START.from(), START.cluster(), START.clock(), START.digest() + 1);
    sessions.open(new SyncId(SyncId.Role.CLIENT, 2), to, other);
    assertThat(((Input.SyncAccepted) next()).first()).isEqualTo(other);
    assertThat(InboxReader.poll(Duration.ofMillis(200), inbox))
        .as("no input from the aborted session")
        .isNull();
  }

  private static SyncMessage.Changes changes(long version, int bytes) {
    var change =
        new Change(
            "t",
            PackedKey.pack(List.of()),
            "c",
            new SqlValue.Blob(new byte[bytes]),
            1,
            1,
            Seq.ZERO);
    return new SyncMessage.Changes(
        new Changeset.Full(
            new ActorId(0, 9),
            new DbVersion(version),
            List.of(change),
            SeqRange.upTo(Seq.ZERO),
            Seq.ZERO,
            Timestamp.ZERO));
  }
}
