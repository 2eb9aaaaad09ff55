package dev.verdigris.discovery.consulapi.http;

import dev.verdigris.discovery.catalog.Catalog;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What to do for a valid request. The suppliers may throw [ApiException].
public sealed interface Reply
    permits Response, Reply.Write, Reply.AsyncWrite, Reply.Read, Reply.Blocking, Reply.Delayed {
  /// Runs on a virtual thread.
  record Write(Supplier<Response> action) implements Reply {}

  /// Starts on the event loop, and must not block.
  record AsyncWrite(Supplier<CompletableFuture<Response>> start) implements Reply {}

  /// Runs on a worker thread, unless the response is cached or small.
  ///
  /// @param index returns the index of the data, which the response reports and under which it is
  ///     cached; null if the data has none. Called on an event loop
  /// @param isCacheable false if the response can change although the index does not
  /// @param isSmall returns whether rendering now costs less than switching threads, in which case
  ///     the event loop does it
  record Read(
      @Nullable LongSupplier index,
      boolean isCacheable,
      BooleanSupplier isSmall,
      Supplier<Response> render)
      implements Reply {
    /// A read that may be large.
    public Read(@Nullable LongSupplier index, boolean isCacheable, Supplier<Response> render) {
      this(index, isCacheable, () -> false, render);
    }

    /// A read without an index.
    public Read(Supplier<Response> render) {
      this(null, false, render);
    }
  }

  /// Continues with `next` when the future that `start` returns has completed. No thread waits.
  record Delayed(Supplier<CompletableFuture<Void>> start, Reply next) implements Reply {}

  /// Runs `read` when the client's copy is outdated, or after `timeout`. No thread waits.
  ///
  /// @param watch registers a listener that is called whenever `isOutdated` may have become true
  /// @param isOutdated called on an event loop
  record Blocking(
      Function<Runnable, Catalog.Watch> watch,
      BooleanSupplier isOutdated,
      Duration timeout,
      Read read)
      implements Reply {}
}
