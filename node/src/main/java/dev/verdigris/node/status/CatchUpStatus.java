package dev.verdigris.node.status;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Publishes whether one actor has caught up with its peers. Thread-safe.
///
/// A node is *caught up* once it has applied everything that its peers had when it met them. It is
/// *ready* once it is caught up or has waited in vain for a peer until the catch-up timeout. Neither
/// state is lost again during the actor's lifetime. [LocalView] decides whether the node may act on
/// its data.
public final class CatchUpStatus {
  private final Milestone ready = new Milestone();
  private final Milestone caughtUp = new Milestone();
  private volatile boolean hasEverCaughtUp;
  private volatile boolean hasGivenUp;
  private volatile long begunNanos = System.nanoTime();

  private static final class Milestone {
    private final CountDownLatch reached = new CountDownLatch(1);
    private final CompletableFuture<Boolean> listeners = new CompletableFuture<>();

    void reach() {
      reached.countDown();
      listeners.complete(true);
    }

    boolean isReached() {
      return reached.getCount() == 0;
    }

    void whenReached(Runnable action) {
      var _ = listeners.thenRun(() -> Thread.ofVirtual().name("catch-up-listener").start(action));
    }
  }

  /// Returns whether the node is caught up, or has stopped waiting because it is isolated.
  public boolean isReady() {
    return ready.isReached();
  }

  /// Returns whether the node has applied everything that its peers had when it met them.
  public boolean isCaughtUp() {
    return caughtUp.isReached();
  }

  /// Returns whether the database has caught up with its cluster, in this run or an earlier one. It is
  /// false for a new or restored database until then, however long the node has waited. A node that
  /// expects no peers catches up as soon as it has started.
  ///
  /// The database may have fallen behind since, so also wait until the node [is ready][#isReady].
  public boolean hasEverCaughtUp() {
    return hasEverCaughtUp;
  }

  /// Returns whether the node has stopped waiting to catch up, because it cannot hold a row of its peers.
  /// It then answers lookups with what it has.
  public boolean hasGivenUp() {
    return hasGivenUp;
  }

  /// Makes [#hasGivenUp] and [#isReady] true. Only the node's runtime calls this.
  public void markGivenUp() {
    hasGivenUp = true;
    ready.reach();
  }

  /// Makes [#hasEverCaughtUp] true. Only the node's runtime calls this.
  public void markEverCaughtUp() {
    hasEverCaughtUp = true;
  }

  /// Records that the node starts to contact its peers.
  public void markBegun() {
    begunNanos = System.nanoTime();
  }

  /// Returns the time since [#markBegun].
  public Duration elapsed() {
    return Duration.ofNanos(System.nanoTime() - begunNanos);
  }

  /// Runs `action` once, on a new virtual thread, as soon as [#isReady] is true. It never runs if
  /// the actor ends first.
  public void whenReady(Runnable action) {
    ready.whenReached(action);
  }

  /// Like [#whenReady], for [#isCaughtUp]. A node that became ready while it was isolated catches
  /// up later, and only then has the rows that its peers kept for it.
  public void whenCaughtUp(Runnable action) {
    caughtUp.whenReached(action);
  }

  /// Waits until [#isReady] is true.
  public void awaitReady() throws InterruptedException {
    ready.reached.await();
  }

  /// Waits until [#isReady] is true.
  ///
  /// @return false if the timeout elapsed first
  public boolean awaitReady(Duration timeout) throws InterruptedException {
    return ready.reached.await(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
  }

  /// Records that the node has stopped waiting for peers. Only the node's runtime calls this.
  public void markReady() {
    ready.reach();
  }

  /// Records that the node has caught up. Only the node's runtime calls this.
  public void markCaughtUp() {
    caughtUp.reach();
    ready.reach();
  }
}
