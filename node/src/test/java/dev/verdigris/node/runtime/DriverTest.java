package dev.verdigris.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SeqRange;
import dev.verdigris.model.SqlValue;
import dev.verdigris.model.Timestamp;
import dev.verdigris.net.QuicTransport;
import dev.verdigris.net.TransportConfig;
import dev.verdigris.net.TransportLimits;
import dev.verdigris.net.TransportTimes;
import dev.verdigris.net.tls.TlsIdentity;
import dev.verdigris.node.lifecycle.ShutdownStack;
import dev.verdigris.node.loop.Inbox;
import dev.verdigris.node.loop.InboxReader;
import dev.verdigris.node.loop.LocalChangePublisher;
import dev.verdigris.node.peers.PeerLink;
import dev.verdigris.node.peers.TestSyncSessions;
import dev.verdigris.node.settings.StorageSettings;
import dev.verdigris.node.status.CatchUpStatus;
import dev.verdigris.node.status.ProblemRegistry;
import dev.verdigris.node.storage.Stores;
import dev.verdigris.node.transport.Bootstrap;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Input;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.RelayInstruction;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.ReaperConfig;
import dev.verdigris.store.database.Store;
import dev.verdigris.time.HybridClock;
import dev.verdigris.wire.MessageCodec;
import dev.verdigris.wire.WireFormat;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DriverTest {
  private static final ActorId WRITER = new ActorId(0, 1);
  private static final ActorId RELAY = new ActorId(0, 2);

  @TempDir Path directory;
  private final Inbox inbox = new Inbox();
  private final ShutdownStack resources = new ShutdownStack();
  private Store store;
  private LocalChangePublisher publisher;
  private Driver driver;

  @BeforeEach
  void start() throws Exception {
    var config = StorageSettings.of(directory.resolve("db.sqlite"));
    store =
        resources.add(
            "store",
            Stores.open(
                config,
                ReaperConfig.OFF,
                new HybridClock(() -> 1),
                commit -> publisher.committed(commit)));
    publisher = new LocalChangePublisher(new AtomicReference<>(store), inbox);
    var anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    QuicTransport transport =
        resources.add(
            "transport",
            QuicTransport.start(
                new TransportConfig(
                    anyPort, anyPort, 0, TransportTimes.DEFAULT, TransportLimits.DEFAULT, true),
                TlsIdentity.ephemeral(),
                new PeerLink(inbox)));
    driver =
        new Driver(
            new Driver.Network(
                transport,
                TestSyncSessions.withoutSnapshots(transport, store, inbox),
                new Bootstrap(List.of(), anyPort),
                _ -> {}),
            new Driver.Storage(
                store,
                publisher,
                new StalenessHandler(
                    store.localRows(),
                    (comparison, _) -> comparison.run(store::verify),
                    new ProblemRegistry(),
                    inbox)),
            new ChangeApplier(store, inbox, new CatchUpStatus(), _ -> {}),
            new Positions(store, inbox),
            inbox);
  }

  @AfterEach
  void stop() {
    resources.close();
  }

  /// Returns a push of the maximum size. It has many column names, so that it reaches the frame
  /// size limit before the limit on changes.
  private static Message.Push largest() {
    var changes = new ArrayList<Change>();
    for (int i = 0; i < 2_000; i++) {
      String column = "c".repeat(WireFormat.NAME_BYTES_MAX - 10) + (1_000_000 + i);
      changes.add(
          new Change("t", PackedKey.pack(List.of()), column, SqlValue.NULL, 1, 1, Seq.ZERO));
    }
    var filler = new byte[8 << 20];
    changes.add(
        new Change(
            "t", PackedKey.pack(List.of()), "blob", new SqlValue.Blob(filler), 1, 1, Seq.ZERO));
    int spare = WireFormat.PUSH_BYTES_MAX - MessageCodec.encode(push(changes)).length;
    changes.add(
        new Change(
            "t",
            PackedKey.pack(List.of()),
            "more",
            new SqlValue.Blob(new byte[spare - 20]),
            1,
            1,
            Seq.ZERO));
    return push(changes);
  }

  private static Message.Push push(List<Change> changes) {
    var changeset =
        new Changeset.Full(
            WRITER, new DbVersion(1), changes, SeqRange.upTo(Seq.ZERO), Seq.ZERO, Timestamp.ZERO);
    var rumor = new Message.Rumor(changeset, new RelayInstruction.Hops(3));
    return new Message.Push(WRITER, ClusterId.DEFAULT, List.of(rumor));
  }

  @Test
  void oversizedRelayedPushIsSkippedWithoutFailing() {
    Message.Push received = largest();
    var to = new NodeAddress(0, 0xffff_7f00_0001L, 9);
    assertThatCode(() -> driver.accept(new Effect.Send(to, received)))
        .as("the transport accepts the largest valid frame")
        .doesNotThrowAnyException();
    var relayed = new Message.Push(RELAY, ClusterId.DEFAULT, received.rumors());
    assertThatThrownBy(() -> MessageCodec.encode(relayed))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatCode(() -> driver.accept(new Effect.Send(to, relayed))).doesNotThrowAnyException();
  }

  @Test
  void readsBackLocalVersionsOnceAPeerIsUp() throws InterruptedException {
    publisher.start();
    resources.add("publisher", publisher::close);
    store.applySchema(Deadline.NONE, List.of("CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY)"));

    driver.accept(
        new Effect.EmitEvent(
            new Event.MemberUp(
                new Identity(RELAY, new NodeAddress(0, 1, 1), Timestamp.ZERO, ClusterId.DEFAULT))));
    store.transact(Deadline.NONE, session -> session.execute("INSERT INTO t VALUES (1)"));

    assertThat(InboxReader.nextInput(inbox)).isInstanceOf(Input.Committed.class);
    assertThat(InboxReader.nextInput(inbox)).isInstanceOf(Input.LocalChunkRead.class);
  }

  @Test
  void reportsFailureWhenStoreRejectsBatch() throws InterruptedException {
    store.close();
    driver.accept(new Effect.Apply(List.of(push(List.of()).rumors().getFirst().changeset())));
    assertThat(InboxReader.nextInput(inbox)).isEqualTo(new Input.ApplyFailed());
  }
}
