package dev.verdigris.cli.prompt;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/// Runs a request to the node on its own thread, so that the user can abandon it without waiting
/// for the node. After that, its output is discarded.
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
        .start(() -> {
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

  /// Abandons the request and makes [#await] return. Any thread may call this method.
  void abandon() {
    output.close();
    done.complete(null);
  }

  /// @return false if the request was abandoned
  boolean await() {
    try {
      done.join();
    } catch (CompletionException failure) {
      throw failure.getCause() instanceof RuntimeException problem ? problem : failure;
    }
    return !output.isClosed;
  }

  /// Forwards output to the terminal until the request is abandoned.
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
          throw new IOException("the request was abandoned");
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
