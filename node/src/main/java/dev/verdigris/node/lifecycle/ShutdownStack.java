package dev.verdigris.node.lifecycle;

import java.lang.System.Logger.Level;
import java.util.ArrayDeque;
import java.util.Deque;

/// Closes resources in the reverse order of their registration. A failure to close one resource is
/// logged and does not prevent the others from being closed.
public final class ShutdownStack implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(ShutdownStack.class.getName());

  private record Entry(String name, AutoCloseable resource) {}

  private final Deque<Entry> entries = new ArrayDeque<>();

  public <T extends AutoCloseable> T add(String name, T resource) {
    entries.push(new Entry(name, resource));
    return resource;
  }

  /// Closes every resource. A pending interrupt is cleared meanwhile and restored afterwards,
  /// because it would cut a graceful shutdown short and close any file channel that is used.
  @Override
  public void close() {
    boolean interrupted = false;
    while (!entries.isEmpty()) {
      Entry entry = entries.pop();
      interrupted |= Thread.interrupted();
      try {
        entry.resource().close();
      } catch (InterruptedException _) {
        interrupted = true;
      } catch (Exception failure) {
        LOG.log(Level.WARNING, "failed to close a resource name=" + entry.name(), failure);
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
