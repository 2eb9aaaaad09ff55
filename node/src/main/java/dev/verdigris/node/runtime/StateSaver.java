package dev.verdigris.node.runtime;

import static java.util.Objects.requireNonNull;

import dev.verdigris.net.FailureReason;
import dev.verdigris.store.StoreException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Saves the latest value of a state in the background. Thread-safe.
///
/// The state machine assumes that a save succeeds, and may not request another for a long time. A save
/// that fails, as on a full disk, is therefore retried until the store is closed.
final class StateSaver<T> {
  private static final System.Logger LOG = System.getLogger(StateSaver.class.getName());

  private final String name;
  private final Consumer<T> store;
  private final Duration retryDelay;

  /// Setting the first value starts a thread, which ends when it has cleared the last one.
  private final AtomicReference<@Nullable T> unsaved = new AtomicReference<>();

  StateSaver(String name, Consumer<T> store, Duration retryDelay) {
    this.name = name;
    this.store = store;
    this.retryDelay = retryDelay;
  }

  /// Replaces any value that is still waiting. Does not block.
  void save(T value) {
    if (unsaved.getAndSet(value) == null) {
      Thread.ofVirtual().name("save-state").start(this::saveUntilCurrent);
    }
  }

  private void saveUntilCurrent() {
    boolean isLogged = false;
    while (true) {
      T value = requireNonNull(unsaved.get());
      try {
        store.accept(value);
        if (unsaved.compareAndSet(value, null)) {
          return;
        }
      } catch (RuntimeException failure) {
        if (!isLogged) {
          isLogged = true;
          LOG.log(Level.WARNING, "cannot save the {0} reason={1}", name, FailureReason.of(failure));
        }
        if (failure instanceof StoreException rejection
            && rejection.reason() == StoreException.Reason.CLOSED) {
          return;
        }
        LockSupport.parkNanos(retryDelay.toNanos());
      }
    }
  }
}
