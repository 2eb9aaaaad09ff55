package dev.verdigris.node.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SeqRange;
import dev.verdigris.model.Timestamp;
import dev.verdigris.node.settings.StorageSettings;
import dev.verdigris.node.storage.Stores;
import dev.verdigris.protocol.Input;
import dev.verdigris.store.Commit;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.ReaperConfig;
import dev.verdigris.store.StoreListener;
import dev.verdigris.store.database.Store;
import dev.verdigris.time.HybridClock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class LocalChangePublisherTest {
  @TempDir Path directory;
  private final Inbox inbox = new Inbox();
  private final BlockingQueue<Commit> commits = new ArrayBlockingQueue<>(8);

  private Store open() throws IOException {
    var config = StorageSettings.of(directory.resolve("db.sqlite"));
    return Stores.open(config, ReaperConfig.OFF, new HybridClock(() -> 1), commits::add);
  }

  @Test
  void skipsUnreadableVersionAndBroadcastsTheNext() throws Exception {
    Store closed = open();
    closed.close();
    var store = new AtomicReference<@Nullable Store>(closed);
    try (Store working = open()) {
      working.applySchema(
          Deadline.NONE, List.of("CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY)"));
      working.transact(Deadline.NONE, session -> session.execute("INSERT INTO t VALUES (1)"));
      Commit commit = commits.take();
      var publisher = new LocalChangePublisher(store, inbox);
      publisher.start();
      publisher.onPeerUp();
      publisher.committed(commit);
      await().atMost(InboxReader.TIMEOUT).until(() -> publisher.skipped() == 1);
      store.set(working);
      publisher.committed(commit);
      assertThat(input()).isInstanceOf(Input.Committed.class);
      assertThat(input()).isInstanceOf(Input.LocalChunkRead.class);
      publisher.close();
    }
  }

  @Test
  void doesNotReadBackCommitsBeforeFirstPeerIsUp() throws Exception {
    try (Store store = open()) {
      store.applySchema(Deadline.NONE, List.of("CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY)"));
      store.transact(Deadline.NONE, session -> session.execute("INSERT INTO t VALUES (1)"));
      store.transact(Deadline.NONE, session -> session.execute("INSERT INTO t VALUES (2)"));
      var publisher = new LocalChangePublisher(new AtomicReference<>(store), inbox);
      publisher.committed(commits.take());
      publisher.onPeerUp();
      Commit second = commits.take();
      publisher.committed(second);
      publisher.start();

      assertThat(input()).isInstanceOf(Input.Committed.class);
      assertThat(((Input.LocalChunkRead) input()).chunk().version()).isEqualTo(second.version());
      publisher.close();
    }
  }

  @Test
  void commitsIncludeTheirChangesOnceFirstPeerIsUp() throws Exception {
    var publisher = new LocalChangePublisher(new AtomicReference<>(), inbox);
    var listener =
        new StoreListener() {
          @Override
          public void committed(Commit commit) {
            commits.add(commit);
          }

          @Override
          public boolean wantsChanges() {
            return publisher.hasHadPeer();
          }
        };
    var config = StorageSettings.of(directory.resolve("db.sqlite"));
    try (Store store = Stores.open(config, ReaperConfig.OFF, new HybridClock(() -> 1), listener)) {
      store.applySchema(Deadline.NONE, List.of("CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY)"));
      store.transact(Deadline.NONE, session -> session.execute("INSERT INTO t VALUES (1)"));
      assertThat(commits.take().changes()).isNull();

      publisher.onPeerUp();
      store.transact(Deadline.NONE, session -> session.execute("INSERT INTO t VALUES (2)"));
      assertThat(commits.take().changes()).isNotNull();
    }
  }

  @Test
  void republishesOnlyTheLastChunk() throws Exception {
    try (Store store = open()) {
      store.applySchema(Deadline.NONE, List.of("CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY)"));
      store.transact(
          Deadline.NONE,
          session ->
              session.execute(
                  "WITH RECURSIVE n(i) AS "
                      + "(SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 5000) "
                      + "INSERT INTO t SELECT i FROM n"));
      Commit commit = commits.take();
      var publisher = new LocalChangePublisher(new AtomicReference<>(store), inbox);
      publisher.start();
      publisher.republishLastChunk(commit.version());
      Changeset.Full chunk = ((Input.LocalChunkRead) input()).chunk();
      assertThat(chunk.seqs().last()).isEqualTo(chunk.lastSeq());
      assertThat(chunk.coversWholeTransaction()).isFalse();
      publisher.close();
    }
  }

  @Test
  void broadcastsSmallVersionWithoutReadingItBack() throws Exception {
    ActorId self = new ActorId(0, 1);
    var seqs = SeqRange.upTo(new Seq(0));
    var chunk =
        new Changeset.Full(self, new DbVersion(1), List.of(), seqs, seqs.last(), new Timestamp(1));
    try (Store withoutThatVersion = open()) {
      new LocalChangePublisher(new AtomicReference<>(withoutThatVersion), inbox)
          .committed(
              new Commit(
                  ActorVersions.EMPTY, chunk.version(), chunk.lastSeq(), chunk.timestamp(), chunk));
    }
    assertThat(input()).isEqualTo(new Input.Committed(ActorVersions.EMPTY, List.of(chunk)));
  }

  private Input input() throws InterruptedException {
    return InboxReader.nextInput(inbox);
  }
}
