package dev.verdigris.bench.crowd;

import dev.verdigris.bench.harness.Agent;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Repeats a lookup in the background, and records the longest wait for its response.
final class LookupTimer implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofMillis(100);

  private final Agent agent;
  private final String path;
  private final Thread thread = Thread.ofPlatform().name("lookups").daemon().unstarted(this::run);
  private volatile long longestNanos;
  private volatile @Nullable IOException failure;

  /// @param path a request to the agent's Consul API
  LookupTimer(Agent agent, String path) {
    this.agent = agent;
    this.path = path;
  }

  void start() {
    thread.start();
  }

  /// @throws IOException if a lookup has failed
  double longestMillis() throws IOException {
    if (failure != null) {
      throw new IOException("a lookup failed", failure);
    }
    return longestNanos / 1e6;
  }

  private void run() {
    long longest = 0;
    try {
      while (true) {
        long sent = System.nanoTime();
        agent.get(path);
        longest = Math.max(longest, System.nanoTime() - sent);
        longestNanos = longest;
        Thread.sleep(PAUSE);
      }
    } catch (IOException e) {
      failure = e;
    } catch (InterruptedException _) {
      // closed
    }
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
