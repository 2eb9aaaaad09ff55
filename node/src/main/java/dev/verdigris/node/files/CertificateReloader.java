package dev.verdigris.node.files;

import dev.verdigris.net.FailureReason;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.lifecycle.Scheduler;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Loads the certificates of a listener, and loads them again when their files change. If the changed
/// files cannot be used, it logs the reason and the previous certificates remain. Thread-safe.
public final class CertificateReloader implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(CertificateReloader.class.getName());
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

  /// Reads the files and applies them. Calls never overlap, and none follows [#close].
  public interface Loader {
    /// @throws IllegalArgumentException also if the files cannot be used
    void load() throws IOException, TlsException;
  }

  private final Scheduler scheduler;
  private final String section;

  // Guarded by this.
  private FileWatcher changes = new FileWatcher(List.of());
  private Loader loader = () -> {};
  private Scheduler.@Nullable Task polls;
  private boolean isRetryDue;
  private boolean isClosed;

  /// @param section the table of the configuration that specifies the files, for messages
  public CertificateReloader(Scheduler scheduler, String section) {
    this.scheduler = scheduler;
    this.section = section;
  }

  /// Runs `next` now, and again whenever `files` change. If it fails now, the previous files and
  /// loader remain in effect.
  public synchronized void load(List<Path> files, Loader next) throws IOException, TlsException {
    if (!isClosed) {
      var baseline = new FileWatcher(files); // first, so that a change during the load is detected
      next.load();
      watch(baseline, next);
    }
  }

  /// Runs `next` whenever the files differ from `baseline`.
  public synchronized void watch(FileWatcher baseline, Loader next) {
    changes = baseline;
    loader = next;
    isRetryDue = false;
    if (!baseline.isEmpty()) {
      startPolling();
    }
  }

  /// Runs the loader at the next poll, even if no file has changed.
  public synchronized void retry() {
    isRetryDue = true;
    startPolling();
  }

  private void startPolling() {
    if (polls == null && !isClosed) {
      polls = scheduler.repeat("certificates", POLL_INTERVAL, POLL_INTERVAL, this::poll);
    }
  }

  /// Polls the files now. A change counts once two polls have seen the same state.
  public synchronized void poll() {
    if (isClosed || !(changes.pollForChange() || isRetryDue)) {
      return;
    }
    isRetryDue = false;
    try {
      loader.load();
      LOG.log(Level.INFO, "reloaded the certificates of {0}", section);
    } catch (IOException | TlsException | IllegalArgumentException problem) {
      LOG.log(
          Level.WARNING,
          "cannot reload the certificates of {0}, keeping the previous ones reason={1}",
          section,
          FailureReason.of(problem));
    }
  }

  /// Stops polling, and waits for a load in progress.
  @Override
  public synchronized void close() {
    isClosed = true;
    if (polls != null) {
      polls.close();
    }
  }
}
