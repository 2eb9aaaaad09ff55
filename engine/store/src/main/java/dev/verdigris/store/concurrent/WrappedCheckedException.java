package dev.verdigris.store.concurrent;

import org.jspecify.annotations.Nullable;

/// Carries a checked exception from client work through code that declares none.
public final class WrappedCheckedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final Exception wrapped;

  private WrappedCheckedException(Exception wrapped) {
    super(wrapped);
    this.wrapped = wrapped;
  }

  public interface Work<T extends @Nullable Object> {
    T run() throws Exception;
  }

  public static <T extends @Nullable Object> T run(Work<T> work) {
    try {
      return work.run();
    } catch (RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new WrappedCheckedException(e);
    }
  }

  public static Throwable unwrap(Throwable thrown) {
    return thrown instanceof WrappedCheckedException wrapper ? wrapper.wrapped : thrown;
  }
}
