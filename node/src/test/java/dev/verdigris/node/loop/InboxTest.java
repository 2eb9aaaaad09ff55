package dev.verdigris.node.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SeqRange;
import dev.verdigris.model.SqlValue;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Input;
import dev.verdigris.protocol.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class InboxTest {
  private final Inbox inbox = new Inbox();
  private final AtomicInteger wakeUps = new AtomicInteger();

  private static Input.Received message(long sender) {
    return new Input.Received(
        new Message.Push(new ActorId(0, sender), ClusterId.DEFAULT, List.of()));
  }

  private Inbox.@Nullable Item take() {
    return inbox.take(wakeUps::incrementAndGet, false, false);
  }

  private static Inbox.Item item(Input input) {
    return new Inbox.Item.ForNode(input);
  }

  @Test
  void inputsHavePriorityOverMessages() throws InterruptedException {
    inbox.offer(message(1));
    inbox.put(item(new Input.Leave()));
    assertThat(take()).isEqualTo(item(new Input.Leave()));
    assertThat(take()).isEqualTo(item(message(1)));
  }

  @Test
  void floodOfInputsDoesNotStarveMessages() throws InterruptedException {
    for (int i = 0; i < 3; i++) {
      inbox.offer(message(i));
    }
    var taken = new ArrayList<Inbox.Item>();
    for (int i = 0; i < 3 * (Inbox.CONSECUTIVE_MAX + 1); i++) {
      inbox.put(item(new Input.Rejoin()));
      taken.add(take());
    }
    assertThat(taken).containsSubsequence(item(message(0)), item(message(1)), item(message(2)));
    assertThat(taken.subList(0, Inbox.CONSECUTIVE_MAX)).containsOnly(item(new Input.Rejoin()));
  }

  @Test
  void floodOfMembershipPacketsDoesNotStarveTheRest() throws InterruptedException {
    inbox.offer(message(1));
    inbox.put(item(new Input.Leave()));
    var taken = new ArrayList<Inbox.Item>();
    for (int i = 0; i < 2 * (Inbox.CONSECUTIVE_MAX + 1); i++) {
      inbox.offerMembership(message(2));
      taken.add(take());
    }
    assertThat(taken.subList(0, Inbox.CONSECUTIVE_MAX)).containsOnly(item(message(2)));
    assertThat(taken).containsSubsequence(item(new Input.Leave()), item(message(1)));
  }

  @Test
  void dropsAndCountsOldestMessagesWhenFull() throws InterruptedException {
    for (int i = 0; i < Inbox.MESSAGES_MAX + 3; i++) {
      inbox.offer(message(i));
    }
    assertThat(inbox.dropped()).isEqualTo(3);
    assertThat(take()).isEqualTo(item(message(3)));
  }

  @Test
  void putBlocksWhileInputQueueIsFull() throws InterruptedException {
    for (int i = 0; i < Inbox.INPUTS_MAX; i++) {
      inbox.put(item(new Input.Rejoin()));
    }
    Thread waiting = putInBackground();
    await().atMost(InboxReader.TIMEOUT).until(() -> waiting.getState() == Thread.State.WAITING);
    take();
    waiting.join();
  }

  @Test
  void putLocalChunkBlocksAtByteLimit() throws Exception {
    var seqs = SeqRange.upTo(Seq.ZERO);
    var cell =
        new Change(
            "t",
            PackedKey.pack(List.of(new SqlValue.Int(1))),
            "a",
            new SqlValue.Blob(new byte[(int) Inbox.LOCAL_CHUNK_BYTES_MAX]),
            1,
            1,
            Seq.ZERO);
    var large =
        new Changeset.Full(
            new ActorId(0, 1),
            new DbVersion(1),
            List.of(cell),
            seqs,
            seqs.last(),
            new Timestamp(1));
    inbox.putLocalChunk(large);
    var second =
        new FutureTask<>(() -> {
          inbox.putLocalChunk(version(2));
          return true;
        });
    Thread waiting = Thread.ofPlatform().start(second);
    await().atMost(InboxReader.TIMEOUT).until(() -> waiting.getState() == Thread.State.WAITING);

    assertThat(take()).isEqualTo(item(new Input.LocalChunkRead(large)));

    assertThat(second.get()).isTrue();
    assertThat(take()).isEqualTo(item(new Input.LocalChunkRead(version(2))));
  }

  @Test
  void messagesAndInputsOvertakeLocalChunks() throws InterruptedException {
    inbox.putLocalChunk(version(1));
    inbox.offer(message(1));
    inbox.put(item(new Input.Leave()));

    assertThat(take()).isEqualTo(item(new Input.Leave()));
    assertThat(take()).isEqualTo(item(message(1)));
    assertThat(take()).isEqualTo(item(new Input.LocalChunkRead(version(1))));
  }

  @Test
  void idleConsumerIsWokenOnce() throws InterruptedException {
    assertThat(take()).isNull();
    assertThat(wakeUps).hasValue(0);
    inbox.offer(message(1));
    inbox.put(item(new Input.Leave()));
    assertThat(wakeUps).hasValue(1);
    assertThat(take()).isNotNull();
    inbox.close();
    assertThat(wakeUps).as("the loop is already awake").hasValue(1);
  }

  @Test
  void closeReleasesProducersAndKeepsQueuedItems() throws InterruptedException {
    for (int i = 0; i < Inbox.INPUTS_MAX; i++) {
      inbox.put(item(new Input.Rejoin()));
    }
    Thread waiting = putInBackground();
    await().atMost(InboxReader.TIMEOUT).until(() -> waiting.getState() == Thread.State.WAITING);
    inbox.close();
    waiting.join();
    assertThat(inbox.put(item(new Input.Leave()))).isFalse();
    assertThat(inbox.isDrained()).as("queued items remain").isFalse();
    for (int i = 0; i < Inbox.INPUTS_MAX; i++) {
      assertThat(take()).isEqualTo(item(new Input.Rejoin()));
    }
    assertThat(take()).isNull();
    assertThat(inbox.isDrained()).isTrue();
  }

  private Thread putInBackground() {
    var failure = new AtomicReference<Throwable>();
    return Thread.ofPlatform()
        .start(() -> {
          try {
            inbox.put(item(new Input.Leave()));
          } catch (InterruptedException interrupted) {
            failure.set(interrupted);
          }
        });
  }

  private static Changeset.Full version(long number) {
    var seqs = SeqRange.upTo(new Seq(0));
    return new Changeset.Full(
        new ActorId(0, 1),
        new DbVersion(number),
        List.of(),
        seqs,
        seqs.last(),
        new Timestamp(number));
  }

  @Test
  void combinesConsecutiveCommitsIntoOneInput() throws InterruptedException {
    inbox.putCommit(ActorVersions.EMPTY, version(1));
    inbox.putCommit(ActorVersions.EMPTY, null);
    inbox.putCommit(ActorVersions.EMPTY, version(3));
    inbox.put(item(new Input.Rejoin()));
    inbox.putCommit(ActorVersions.EMPTY, version(4));
    assertThat(take())
        .isEqualTo(item(new Input.Committed(ActorVersions.EMPTY, List.of(version(1), version(3)))));
    assertThat(take()).isEqualTo(item(new Input.Rejoin()));
    assertThat(take())
        .isEqualTo(item(new Input.Committed(ActorVersions.EMPTY, List.of(version(4)))));
  }

  @Test
  void commitsWakeBatchingConsumerOnlyWhenBatchIsFull() throws InterruptedException {
    assertThat(inbox.take(wakeUps::incrementAndGet, true, false)).isNull();
    for (int i = 1; i < Inbox.COMMIT_BATCH_MAX; i++) {
      inbox.putCommit(ActorVersions.EMPTY, version(i));
    }
    assertThat(wakeUps).hasValue(0);
    inbox.putCommit(ActorVersions.EMPTY, version(Inbox.COMMIT_BATCH_MAX));
    assertThat(wakeUps).hasValue(1);
  }

  @Test
  void messageWakesBatchingConsumer() throws InterruptedException {
    assertThat(inbox.take(wakeUps::incrementAndGet, true, false)).isNull();
    inbox.putCommit(ActorVersions.EMPTY, version(1));
    inbox.offer(message(1));
    assertThat(wakeUps).hasValue(1);
  }

  @Test
  void closeFlushesOpenCommitBatch() throws InterruptedException {
    assertThat(inbox.take(wakeUps::incrementAndGet, true, false)).isNull();
    inbox.putCommit(ActorVersions.EMPTY, version(1));

    inbox.close();

    assertThat(inbox.isDrained()).isFalse();
    assertThat(inbox.take(wakeUps::incrementAndGet, true, false))
        .isEqualTo(item(new Input.Committed(ActorVersions.EMPTY, List.of(version(1)))));
  }

  @Test
  void unawaitedApplyResultIsDeliveredWithNextWakeUp() throws InterruptedException {
    assertThat(take()).isNull();
    inbox.putApplied(applied(RangeSet.EMPTY));
    assertThat(wakeUps).hasValue(0);

    inbox.offer(message(1));

    assertThat(wakeUps).hasValue(1);
    assertThat(take()).isEqualTo(item(applied(RangeSet.EMPTY)));
  }

  @Test
  void awaitedApplyResultWakesTheLoop() throws InterruptedException {
    assertThat(inbox.take(wakeUps::incrementAndGet, false, true)).isNull();
    inbox.putApplied(applied(RangeSet.EMPTY));
    assertThat(wakeUps).hasValue(1);
  }

  @Test
  void applyResultWithGapWakesTheLoop() throws InterruptedException {
    assertThat(take()).isNull();
    inbox.putApplied(applied(RangeSet.of(1, 1)));
    assertThat(wakeUps).hasValue(1);
  }

  private static Input.Applied applied(RangeSet gaps) {
    return new Input.Applied(
        new TreeMap<>(
            Map.of(new ActorId(0, 2), new ActorVersions(new DbVersion(2), gaps, new TreeMap<>()))));
  }
}
