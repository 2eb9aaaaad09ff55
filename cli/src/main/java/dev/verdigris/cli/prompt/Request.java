package dev.verdigris.cli.prompt;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/// A request to the node, on a thread of its own. One who gives it up need not wait until the node
/// notices: from then on nothing that it prints is seen.
final class Request {
  private final CompletableFuture<Void> done = new CompletableFuture<>();
  private final Output output;

  private Request(Writer terminal) {
    output = new Output(terminal);
  }

  static Request start(Writer terminal, Consumer<PrintWriter> work) {
    var request = new Request(terminal);
    Thread.ofPlatform()
        .daemon()
        .name("request")
        .start(
            () -> {
              try {
                var out = new PrintWriter(request.output);
                work.accept(out);
                out.flush();
                request.done.complete(null);
              } catch (RuntimeException failure) {
                request.done.completeExceptionally(failure);
              }
            });
    return request;
  }

  /// For any thread; [#await] returns.
  void giveUp() {
    output.close();
    done.complete(null);
  }

  /// @return false if it was given up
  boolean await() {
    try {
      done.join();
    } catch (CompletionException failure) {
      throw failure.getCause() instanceof RuntimeException problem ? problem : failure;
    }
    return !output.isClosed;
  }

  /// The terminal, for as long as somebody waits.
  private static final class Output extends Writer {
    private final Writer terminal;
    private volatile boolean isClosed;

    Output(Writer terminal) {
      this.terminal = terminal;
    }

    @Override
    public void write(char[] text, int offset, int length) throws IOException {
      synchronized (lock) {
        if (isClosed) {
          throw new IOException("nobody reads this any more");
        }
        terminal.write(text, offset, length);
      }
    }

    @Override
    public void flush() throws IOException {
      synchronized (lock) {
        if (!isClosed) {
          terminal.flush();
        }
      }
    }

    @Override
    public void close() {
      synchronized (lock) {
        isClosed = true;
      }
    }
  }
}
