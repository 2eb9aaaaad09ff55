package dev.verdigris.node.loop;

import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.protocol.Input;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// The bounded queues of the event loop, in the order of their priority:
///
/// 1. Membership packets, so that a backlog of changes does not make a node look dead.
/// 2. Inputs from the store, sync streams and operators.
/// 3. Other messages from peers.
/// 4. The chunks of large local transactions.
///
/// The first two priorities are bounded, so a flood of packets or of sync sessions cannot starve the rest.
///
/// When the input queue is full, producers block, because a dropped input would leave a state
/// machine waiting forever. When a queue of packets or messages is full, its oldest item is dropped; the
/// protocols recover from message loss.
///
/// Consecutive commits are combined into one input, because sending them to a peer together costs
/// little more than sending one.
///
/// Any thread may add items. Only the event loop takes them.
public final class Inbox {
  static final int INPUTS_MAX = 4_096;
  static final int MESSAGES_MAX = 16_384;

  /// The maximum number of consecutive items taken from one queue while a lower one has an item.
  static final int CONSECUTIVE_MAX = 16;

  /// The maximum number of commits in one input. A full batch always wakes the event loop.
  static final int COMMIT_BATCH_MAX = 256;

  /// The maximum size of queued local chunks that were read back from the database. Their reader
  /// blocks at this limit.
  static final long LOCAL_CHUNK_BYTES_MAX = 4 << 20;

  /// Work for the event loop: an input for the state machine, or a query against it.
  public sealed interface Item {
    record ForNode(Input input) implements Item {}

    record Query(Runnable query) implements Item {}
  }

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition inputTaken = lock.newCondition();
  private final Condition localChunkTaken = lock.newCondition();
  private final ArrayDeque<Item> membership = new ArrayDeque<>();
  private final ArrayDeque<Item> inputs = new ArrayDeque<>();
  private final ArrayDeque<Item> messages = new ArrayDeque<>();
  private final ArrayDeque<Changeset.Full> localChunks = new ArrayDeque<>();

  /// The open batch of commits, which later commits may join. It is ordered after all queued
  /// inputs.
  private final List<Changeset.Full> openBatch = new ArrayList<>();

  /// The local actor's versions after the open batch, or null if no batch is open.
  private @Nullable ActorVersions versionsAfterBatch;

  /// The number of committed changesets in the open batch and in all queued inputs.
  private int changesWaiting;

  private long localChunkBytes;

  /// Whether the event loop would not send a commit yet, so that the commit need not wake it.
  private boolean batching;

  /// Whether the event loop has work to do as soon as a batch of remote changes is applied.
  private boolean awaitsApplied;

  private int consecutiveMembership;
  private int consecutiveInputs;

  /// The callback that wakes the event loop, or null if the loop is already awake.
  private @Nullable Runnable wake;

  private boolean closed;
  private long dropped;

  /// Adds an input for the state machine, blocking while the queue is full. An interrupt
  /// ends the wait, and the interrupt status is kept.
  ///
  /// @return false if the inbox is closed or the thread was interrupted
  public boolean submit(Input input) {
    try {
      return put(new Item.ForNode(input));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /// Adds items atomically, blocking while the queue is full.
  ///
  /// @return false if the inbox is closed, in which case no item was added
  public boolean put(Item... items) throws InterruptedException {
    Runnable wakeUp;
    lock.lockInterruptibly();
    try {
      while (inputs.size() >= INPUTS_MAX && !closed) {
        inputTaken.await();
      }
      if (closed) {
        return false;
      }
      flushCommitBatch();
      Collections.addAll(inputs, items);
      wakeUp = takeWakeUpAction();
    } finally {
      lock.unlock();
    }
    wakeUp.run();
    return true;
  }

  /// Adds a local chunk that was read back from the database. Blocks like [#put].
  void putLocalChunk(Changeset.Full chunk) throws InterruptedException {
    long bytes = chunk.estimatedBytes();
    Runnable wakeUp;
    lock.lockInterruptibly();
    try {
      while (localChunkBytes >= LOCAL_CHUNK_BYTES_MAX && !closed) {
        localChunkTaken.await();
      }
      if (closed) {
        return;
      }
      localChunkBytes += bytes;
      localChunks.add(chunk);
      wakeUp = takeWakeUpAction();
    } finally {
      lock.unlock();
    }
    wakeUp.run();
  }

  /// Reports that a batch of remote changes was applied. Never blocks; only one batch is applied at
  /// a time, which bounds the excess. Wakes the event loop only if versions are missing or parked, or
  /// if the loop is waiting for this result.
  public void putApplied(Input.Applied applied) {
    boolean isUrgent = applied.parked();
    for (ActorVersions versions : applied.versions().values()) {
      isUrgent |= !versions.isComplete();
    }
    Runnable wakeUp = () -> {};
    lock.lock();
    try {
      if (!closed) {
        flushCommitBatch();
        inputs.add(new Item.ForNode(applied));
        wakeUp = isUrgent || awaitsApplied ? takeWakeUpAction() : wakeUp;
      }
    } finally {
      lock.unlock();
    }
    wakeUp.run();
  }

  /// Adds a local transaction to the open batch. Must be called in commit order. Blocks while too
  /// many are queued.
  ///
  /// @param localVersions the local actor's versions after this transaction
  /// @param changes null if the changes will be read back from the database later
  void putCommit(ActorVersions localVersions, Changeset.@Nullable Full changes)
      throws InterruptedException {
    Runnable wakeUp = () -> {};
    lock.lockInterruptibly();
    try {
      while ((inputs.size() >= INPUTS_MAX || changesWaiting >= INPUTS_MAX) && !closed) {
        inputTaken.await();
      }
      if (closed) {
        return;
      }
      if (openBatch.size() >= COMMIT_BATCH_MAX) {
        flushCommitBatch();
      }
      if (changes != null) {
        openBatch.add(changes);
        changesWaiting++;
      }
      versionsAfterBatch = localVersions;
      if (!batching
          || openBatch.size() >= COMMIT_BATCH_MAX
          || changes != null && changes.isUrgent()) {
        wakeUp = takeWakeUpAction();
      }
    } finally {
      lock.unlock();
    }
    wakeUp.run();
  }

  private void flushCommitBatch() {
    if (versionsAfterBatch != null) {
      inputs.add(new Item.ForNode(new Input.Committed(versionsAfterBatch, openBatch)));
      openBatch.clear();
      versionsAfterBatch = null;
    }
  }

  /// Adds a membership packet or an event of a connection, like [#offer].
  public void offerMembership(Input input) {
    offer(membership, input);
  }

  /// Adds a message from a peer without blocking. If the queue is full, the oldest message is
  /// dropped.
  public void offer(Input message) {
    offer(messages, message);
  }

  private void offer(ArrayDeque<Item> queue, Input input) {
    Runnable wakeUp;
    lock.lock();
    try {
      if (closed) {
        return;
      }
      if (queue.size() >= MESSAGES_MAX) {
        queue.removeFirst();
        dropped++;
      }
      queue.add(new Item.ForNode(input));
      wakeUp = takeWakeUpAction();
    } finally {
      lock.unlock();
    }
    wakeUp.run();
  }

  /// Returns the next item without blocking.
  ///
  /// @param onAvailable if there is no item, called once, on any thread, when one arrives or the
  ///     inbox is closed; must be fast
  /// @param batching whether ordinary commits may stay queued without a call of `onAvailable`
  /// @param awaitsApplied whether every result passed to [#putApplied] triggers `onAvailable`
  /// @return null if there is no item
  @Nullable Item take(Runnable onAvailable, boolean batching, boolean awaitsApplied) {
    lock.lock();
    try {
      if (inputs.isEmpty()) {
        flushCommitBatch();
      }
      boolean isRestEmpty = inputs.isEmpty() && messages.isEmpty();
      if (!membership.isEmpty() && (isRestEmpty || consecutiveMembership < CONSECUTIVE_MAX)) {
        consecutiveMembership = Math.min(consecutiveMembership + 1, CONSECUTIVE_MAX);
        return membership.remove();
      }
      consecutiveMembership = 0;
      if (isRestEmpty) {
        Changeset.Full chunk = localChunks.poll();
        if (chunk != null) {
          localChunkBytes -= chunk.estimatedBytes();
          localChunkTaken.signal();
          return new Item.ForNode(new Input.LocalChunkRead(chunk));
        }
        wake = onAvailable;
        this.batching = batching;
        this.awaitsApplied = awaitsApplied;
        return null;
      }
      boolean messageIsDue = !messages.isEmpty() && consecutiveInputs >= CONSECUTIVE_MAX;
      if (inputs.isEmpty() || messageIsDue) {
        consecutiveInputs = 0;
        return messages.poll();
      }
      consecutiveInputs++;
      Item next = inputs.remove();
      if (next instanceof Item.ForNode(Input.Committed(_, var changes))) {
        changesWaiting -= changes.size();
      }
      inputTaken.signal();
      return next;
    } finally {
      lock.unlock();
    }
  }

  /// Returns the number of queued packets, inputs and messages.
  int backlog() {
    lock.lock();
    try {
      return membership.size() + inputs.size() + messages.size();
    } finally {
      lock.unlock();
    }
  }

  boolean isEmpty() {
    lock.lock();
    try {
      return versionsAfterBatch == null
          && membership.isEmpty()
          && inputs.isEmpty()
          && messages.isEmpty()
          && localChunks.isEmpty();
    } finally {
      lock.unlock();
    }
  }

  /// Rejects further items. Queued items can still be taken.
  void close() {
    Runnable wakeUp;
    lock.lock();
    try {
      closed = true;
      inputTaken.signalAll();
      localChunkTaken.signalAll();
      wakeUp = takeWakeUpAction();
    } finally {
      lock.unlock();
    }
    wakeUp.run();
  }

  private Runnable takeWakeUpAction() {
    Runnable wakeUp = wake == null ? () -> {} : wake;
    wake = null;
    return wakeUp;
  }

  /// Returns whether the inbox is closed and all of its items have been taken.
  boolean isDrained() {
    lock.lock();
    try {
      return closed && isEmpty();
    } finally {
      lock.unlock();
    }
  }

  /// Returns how many messages from peers were dropped because the queue was full.
  public long dropped() {
    lock.lock();
    try {
      return dropped;
    } finally {
      lock.unlock();
    }
  }
}
