package dev.verdigris.bench.accuracy;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// A network namespace that belongs to one thread of this process. The sockets and processes that
/// this thread creates stay in it, so that one JVM can be the client and the service on every host.
final class Namespace {
  private static final int CLONE_NEWNET = 0x4000_0000;

  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().factory());

  Namespace() throws IOException, InterruptedException {
    if (call(Namespace::unshare) != 0) {
      throw new IOException("cannot create a network namespace; run the benchmark as root");
    }
  }

  <T> T call(Callable<T> task) throws IOException, InterruptedException {
    try {
      return thread.submit(task).get();
    } catch (ExecutionException e) {
      throw new IOException(e.getCause());
    }
  }

  /// Runs a program to completion, and returns its output.
  String execute(String... command) throws IOException, InterruptedException {
    return call(() -> Isolation.execute(command));
  }

  @SuppressWarnings("restricted")
  private static int unshare() {
    Linker linker = Linker.nativeLinker();
    var signature = FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT);
    try {
      return (int)
          linker
              .downcallHandle(linker.defaultLookup().findOrThrow("unshare"), signature)
              .invokeExact(CLONE_NEWNET);
    } catch (Throwable e) {
      throw new IllegalStateException(e);
    }
  }
}
