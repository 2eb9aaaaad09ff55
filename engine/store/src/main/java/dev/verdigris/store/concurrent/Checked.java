package dev.verdigris.store.concurrent;

import org.jspecify.annotations.Nullable;

/// Carries a checked exception of a client's work through code that knows none.
public final class Checked extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final Exception carried;

  private Checked(Exception carried) {
    super(carried);
    this.carried = carried;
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
      throw new Checked(e);
    }
  }

  public static Throwable unwrap(Throwable thrown) {
    return thrown instanceof Checked checked ? checked.carried : thrown;
  }
}
