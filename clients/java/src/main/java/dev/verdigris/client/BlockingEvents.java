package dev.verdigris.client;

import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Events as they come, for a `for` loop: waits for the next one, and ends when the stream does.
final class BlockingEvents<E> implements Iterator<E> {
  private final Supplier<@Nullable E> source;
  private @Nullable E next;

  /// @param source waits for the next event; null at the end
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
