package dev.verdigris.bench.receiver;

import dev.verdigris.bench.harness.ProductSandbox;
import dev.verdigris.bench.harness.ReportHeader;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/// Keeps products under their loads until they have settled, and measures them in consecutive windows.
///
/// Each starts after the first window of the previous one, so that their starts do not compete. All
/// then run until the youngest has had its windows, so their last windows are at the same time.
///
/// @param settlingWindows the number of windows after which a product counts as settled
public record SettledBench(Duration window, int settlingWindows, Consumer<String> progress) {
  /// @throws IOException as soon as one product fails
  public SettledReport run(List<Subject> subjects) throws IOException, InterruptedException {
    ReportHeader header = ReportHeader.begin("settled");
    var end = new CompletableFuture<Boolean>();
    var runs = new ArrayList<Run>();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      try {
        for (Subject subject : subjects) {
          var run = new Run(subject, runs.size() == subjects.size() - 1, end);
          runs.add(run);
          threads.execute(run::run);
          CompletableFuture.anyOf(run.firstWindow, end).get();
        }
        end.get();
        var results = new ArrayList<SettledReport.Series>();
        for (Run run : runs) {
          results.add(run.result.get());
        }
        return new SettledReport(header.finish(), window, results);
      } catch (ExecutionException failure) {
        throw new IOException(failure.getCause());
      } finally {
        threads.shutdownNow();
      }
    }
  }

  /// The windows of one subject, which one thread measures.
  private final class Run {
    final CompletableFuture<Boolean> firstWindow = new CompletableFuture<>();
    final CompletableFuture<SettledReport.Series> result = new CompletableFuture<>();

    private final Subject subject;
    private final boolean isYoungest;
    private final CompletableFuture<Boolean> end;
    private final List<SettledReport.Window> windows = new ArrayList<>();

    Run(Subject subject, boolean isYoungest, CompletableFuture<Boolean> end) {
      this.subject = subject;
      this.isYoungest = isYoungest;
      this.end = end;
    }

    void run() {
      try (var sandbox = new ProductSandbox(progress)) {
        Runtime.getRuntime().addShutdownHook(new Thread(sandbox::close));
        subject.runner().run(sandbox, this::repeat);
        result.complete(new SettledReport.Series(subject, windows));
      } catch (IOException | InterruptedException | RuntimeException failure) {
        var named = new IOException(subject.title() + " failed", failure);
        result.completeExceptionally(named);
        end.completeExceptionally(named);
      }
    }

    private void repeat(Subject.Measurement measurement) throws IOException, InterruptedException {
      while (!end.isDone()) {
        long start = System.nanoTime();
        Cost cost = measurement.take(window);
        if (end.isDone()) {
          return; // Other products have stopped during this window.
        }
        windows.add(new SettledReport.Window(cost, Duration.ofNanos(System.nanoTime() - start)));
        progress.accept(
            subject.title() + ", window " + windows.size() + ": " + windows.getLast().summary());
        firstWindow.complete(true);
        if (isYoungest && windows.size() == settlingWindows + SettledReport.SETTLED_WINDOWS) {
          end.complete(true);
        }
      }
    }
  }
}
