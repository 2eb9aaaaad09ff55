package dev.verdigris.node.lifecycle;

import java.lang.System.Logger.Level;
import java.util.ArrayDeque;
import java.util.Deque;

/// Closes resources in the reverse order of their registration. A failure to close one resource is
/// logged and does not prevent the others from being closed.
public final class ShutdownStack implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(ShutdownStack.class.getName());

  private record Part(String name, AutoCloseable what) {}

  private final Deque<Part> open = new ArrayDeque<>();

  public <T extends AutoCloseable> T add(String name, T what) {
    open.push(new Part(name, what));
    return what;
  }

  @Override
  public void close() {
    boolean interrupted = false;
    while (!open.isEmpty()) {
      Part part = open.pop();
      try {
        part.what().close();
      } catch (InterruptedException _) {
        interrupted = true;
      } catch (Exception failure) {
        LOG.log(Level.WARNING, "failed to close a resource name=" + part.name(), failure);
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
