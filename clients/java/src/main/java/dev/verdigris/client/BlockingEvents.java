package dev.verdigris.client;

import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Adapts an event stream to an iterator, which blocks until the next event arrives and ends when
/// the stream ends.
final class BlockingEvents<E> implements Iterator<E> {
  private final Supplier<@Nullable E> source;
  private @Nullable E next;

  /// @param source blocks until the next event arrives, and returns null at the end of the stream
  BlockingEvents(Supplier<@Nullable E> source) {
    this.source = source;
  }

  @Override
  public boolean hasNext() {
    if (next == null) {
      next = source.get();
    }
    return next != null;
  }

  @Override
  public E next() {
    if (!hasNext()) {
      throw new NoSuchElementException("the stream has ended");
    }
    E event = Objects.requireNonNull(next);
    next = null;
    return event;
  }
}
