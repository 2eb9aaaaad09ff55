package dev.verdigris.discovery.consulapi.http;

import dev.verdigris.component.Component;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Runs writes and large reads off the event loops. Its futures always complete with a response.
/// Thread-safe.
final class ReplyRunner implements AutoCloseable {
  private static final System.Logger LOG = Component.logger(ReplyRunner.class);

  private static final int READ_THREADS = 4;

  /// The limit on concurrent writes. Further writes get status 503.
  private static final int WRITES_MAX = 1024;

  private static final long CACHE_BYTES_MAX = 16 << 20;

  private final ResponseCache cache = new ResponseCache(CACHE_BYTES_MAX);
  private final Semaphore writePermits = new Semaphore(WRITES_MAX);
  private final ExecutorService writers = Executors.newVirtualThreadPerTaskExecutor();
  private final ThreadPoolExecutor readers;

  /// @param queuedReadsMax the limit on waiting reads. Further reads get status 503
  ReplyRunner(int queuedReadsMax) {
    readers =
        new ThreadPoolExecutor(
            READ_THREADS,
            READ_THREADS,
            1,
            TimeUnit.MINUTES,
            new LinkedBlockingQueue<>(queuedReadsMax),
            Thread.ofPlatform().name("consul-api-reader-", 1).daemon().factory());
    readers.allowCoreThreadTimeOut(true);
  }

  CompletableFuture<Response> read(Reply.Read read, String cacheKey, boolean isPretty) {
    Supplier<Response> render = isPretty ? () -> read.render().get().pretty() : read.render();
    LongSupplier source = read.index();
    if (source == null) {
      return run(readers, render);
    }
    // The index is read before the data, so a client can only see a change early, never miss it.
    long index = source.getAsLong();
    Supplier<Response> indexed =
        () -> render.get().withHeader("X-Consul-Index", Long.toString(index)).withContact(0);
    // A small response is rendered on this thread, but only after the cache's lock is released.
    var deferred = new ArrayList<Runnable>();
    Supplier<CompletableFuture<Response>> start =
        () -> run(read.isSmall().getAsBoolean() ? deferred::add : readers, indexed);
    CompletableFuture<Response> response =
        read.isCacheable() ? cache.get(cacheKey, index, start) : start.get();
    deferred.forEach(Runnable::run);
    return response;
  }

  CompletableFuture<Response> write(Reply.Write write) {
    return write(new Reply.AsyncWrite(() -> run(writers, write.action())));
  }

  CompletableFuture<Response> write(Reply.AsyncWrite write) {
    if (!writePermits.tryAcquire()) {
      return CompletableFuture.completedFuture(overloaded());
    }
    // Starting inside the chain releases the permit even if the start throws.
    return CompletableFuture.completedFuture(write.start())
        .thenCompose(Supplier::get)
        .exceptionally(ReplyRunner::errorResponseForCause)
        .whenComplete((_, _) -> writePermits.release());
  }

  private static CompletableFuture<Response> run(Executor executor, Supplier<Response> task) {
    try {
      return CompletableFuture.supplyAsync(task, executor)
          .exceptionally(ReplyRunner::errorResponseForCause);
    } catch (RejectedExecutionException _) {
      return CompletableFuture.completedFuture(overloaded());
    }
  }

  private static Response errorResponseForCause(Throwable wrapped) {
    return errorResponse(wrapped.getCause() == null ? wrapped : wrapped.getCause());
  }

  private static Response overloaded() {
    return Response.text(
        503, "the node has too many requests in progress, or is stopping; retry later");
  }

  static Response errorResponse(Throwable failure) {
    if (failure instanceof ApiException rejection) {
      return rejection.response();
    }
    LOG.log(Level.ERROR, "a Consul API request failed", failure);
    return Response.text(500, "internal error; see the node's log");
  }

  /// Drops the waiting reads, and waits for the reads and writes that are running.
  @Override
  public void close() {
    readers.shutdown();
    readers.getQueue().clear();
    writers.close();
    readers.close();
  }
}
