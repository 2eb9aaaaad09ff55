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

/// What waits for the loop: inputs from the store, the streams and operators, and messages from
/// peers, in two bounded queues.
///
/// Inputs wait at the limit, because dropping one would leave a decider waiting for ever. Messages
/// from peers are dropped at the limit, the oldest first: the protocols repair what is lost. Inputs
/// go first, so a flood of messages cannot starve the database's answers; but only some in a row,
/// so that a flood of syncs that peers open cannot starve the membership's.
///
/// Commits that wait are one input: what goes to a peer together costs little more than one alone.
///
/// Any thread may put; only the loop takes.
public final class Inbox {
  static final int INPUTS_MAX = 4_096;
  static final int MESSAGES_MAX = 16_384;

  /// Inputs taken one after the other while a message waits.
  static final int INPUTS_IN_A_ROW_MAX = 16;

  /// Commits in one input. So many wake the loop also if it would rather look by itself.
  static final int COMMITS_TOGETHER_MAX = 256;

  /// Of own chunks that were read back. At the limit their reader waits.
  static final long PRODUCED_BYTES_MAX = 4 << 20;

  /// Something for the loop to do: an input for the node, or a question to it.
  public sealed interface Item {
    record ForNode(Input input) implements Item {}

    record Ask(Runnable question) implements Item {}
  }

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition taken = lock.newCondition();
  private final Condition producedTaken = lock.newCondition();
  private final ArrayDeque<Item> inputs = new ArrayDeque<>();
  private final ArrayDeque<Item> messages = new ArrayDeque<>();

  /// Commits that others may still join; they stand behind all inputs.
  private final List<Changeset.Full> together = new ArrayList<>();

  /// What we hold of ourselves after them; null if there are none.
  private @Nullable ActorVersions afterThem;

  /// In all inputs together.
  private int changesWaiting;

  private long producedBytes;

  /// Whether the loop looks for commits by itself.
  private boolean gathers;

  /// Whether the loop has something to do as soon as a batch is applied.
  private boolean awaitsApplied;

  private int inputsInARow;

  /// Wakes the loop; null while it looks by itself.
  private @Nullable Runnable wake;

  private boolean closed;
  private long dropped;

  /// Adds items that belong together, waiting while the queue is full.
  ///
  /// @return false if the inbox is closed; nothing of it is in it
  public boolean put(Item... items) throws InterruptedException {
    return add(true, items);
  }

  /// Adds a chunk of our own that was read back, as [#put].
  void produced(Changeset.Full chunk) throws InterruptedException {
    long bytes = chunk.estimatedBytes();
    lock.lockInterruptibly();
    try {
      while (producedBytes >= PRODUCED_BYTES_MAX && !closed) {
        producedTaken.await();
      }
      producedBytes += bytes;
    } finally {
      lock.unlock();
    }
    put(new Item.ForNode(new Input.Produced(chunk)));
  }

  /// Tells that a batch is applied, as [#put]. Unless something is missing or waits for that, the
  /// loop finds it when it is next woken.
  public void applied(Input.Applied applied) throws InterruptedException {
    boolean isUrgent = applied.parked();
    for (ActorVersions book : applied.books().values()) {
      isUrgent |= !book.isComplete();
    }
    add(isUrgent, new Item.ForNode(applied));
  }

  private boolean add(boolean isUrgent, Item... items) throws InterruptedException {
    Runnable sleeper;
    lock.lockInterruptibly();
    try {
      while (inputs.size() >= INPUTS_MAX && !closed) {
        taken.await();
      }
      if (closed) {
        return false;
      }
      closeCommits();
      Collections.addAll(inputs, items);
      sleeper = isUrgent || awaitsApplied ? takeWake() : () -> {};
    } finally {
      lock.unlock();
    }
    sleeper.run();
    return true;
  }

  /// Adds a transaction of our own to those that wait, in the order of commits; waits while there
  /// are too many.
  ///
  /// @param own what we hold of ourselves after it
  /// @param changes null if they come later
  void committed(ActorVersions own, Changeset.@Nullable Full changes) throws InterruptedException {
    Runnable sleeper = () -> {};
    lock.lockInterruptibly();
    try {
      while ((inputs.size() >= INPUTS_MAX || changesWaiting >= INPUTS_MAX) && !closed) {
        taken.await();
      }
      if (closed) {
        return;
      }
      if (together.size() >= COMMITS_TOGETHER_MAX) {
        closeCommits();
      }
      if (changes != null) {
        together.add(changes);
        changesWaiting++;
      }
      afterThem = own;
      if (!gathers || together.size() >= COMMITS_TOGETHER_MAX) {
        sleeper = takeWake();
      }
    } finally {
      lock.unlock();
    }
    sleeper.run();
  }

  private void closeCommits() {
    if (afterThem != null) {
      inputs.add(new Item.ForNode(new Input.Committed(afterThem, together)));
      together.clear();
      afterThem = null;
    }
  }

  /// Adds a message from a peer, or what else may get lost, without waiting; at the limit the
  /// oldest makes room.
  public void offer(Input message) {
    Runnable sleeper;
    lock.lock();
    try {
      if (closed) {
        return;
      }
      if (messages.size() >= MESSAGES_MAX) {
        messages.removeFirst();
        dropped++;
      }
      messages.add(new Item.ForNode(message));
      sleeper = takeWake();
    } finally {
      lock.unlock();
    }
    sleeper.run();
  }

  /// The next item. Does not wait.
  ///
  /// @param whenMore if there is none: called once, on any thread, as soon as there is one or the
  ///     inbox is closed. Must be quick
  /// @param gathers whether a few commits are left, and no reason to call it: the caller looks
  ///     again soon
  /// @param awaitsApplied whether each batch that is [#applied] is a reason
  /// @return null if there is none
  @Nullable Item take(Runnable whenMore, boolean gathers, boolean awaitsApplied) {
    lock.lock();
    try {
      if (inputs.isEmpty() && (!gathers || closed || together.size() >= COMMITS_TOGETHER_MAX)) {
        closeCommits();
      }
      if (inputs.isEmpty() && messages.isEmpty()) {
        wake = whenMore;
        this.gathers = gathers;
        this.awaitsApplied = awaitsApplied;
        return null;
      }
      boolean messageIsDue = !messages.isEmpty() && inputsInARow >= INPUTS_IN_A_ROW_MAX;
      if (inputs.isEmpty() || messageIsDue) {
        inputsInARow = 0;
        return messages.poll();
      }
      inputsInARow++;
      Item next = inputs.remove();
      if (next instanceof Item.ForNode(Input.Committed(_, var changes))) {
        changesWaiting -= changes.size();
      } else if (next instanceof Item.ForNode(Input.Produced(var chunk))) {
        producedBytes -= chunk.estimatedBytes();
        producedTaken.signal();
      }
      taken.signal();
      return next;
    } finally {
      lock.unlock();
    }
  }

  /// Commits that others may still join do not count.
  boolean isEmpty() {
    lock.lock();
    try {
      return inputs.isEmpty() && messages.isEmpty();
    } finally {
      lock.unlock();
    }
  }

  /// Refuses what comes from now on; what is in can still be taken.
  void close() {
    Runnable sleeper;
    lock.lock();
    try {
      closed = true;
      taken.signalAll();
      producedTaken.signalAll();
      sleeper = takeWake();
    } finally {
      lock.unlock();
    }
    sleeper.run();
  }

  private Runnable takeWake() {
    Runnable sleeper = wake == null ? () -> {} : wake;
    wake = null;
    return sleeper;
  }

  /// Whether it is closed and everything in it was taken.
  boolean isOver() {
    lock.lock();
    try {
      return closed && afterThem == null && inputs.isEmpty() && messages.isEmpty();
    } finally {
      lock.unlock();
    }
  }

  /// How many messages from peers were dropped at the limit.
  public long dropped() {
    lock.lock();
    try {
      return dropped;
    } finally {
      lock.unlock();
    }
  }
}
