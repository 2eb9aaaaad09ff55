package dev.verdigris.cli.support;

import dev.verdigris.admin.AdminSocket;
import dev.verdigris.client.AdminClient;
import dev.verdigris.client.ClientException;
import org.jspecify.annotations.Nullable;

/// Sends a request that stops a node, and waits for the result of the stop.
public final class NodeStop implements AdminClient.Replies {
  private final Runnable request;
  private boolean isRequested;

  private NodeStop(Runnable request) {
    this.request = request;
  }

  /// Runs `request` once the node has agreed to report its stop.
  ///
  /// @throws ClientException if the request fails, or no peer has confirmed some of the node's writes
  public static void stop(Target node, Runnable request) {
    var watch = new NodeStop(request);
    try (AdminClient admin = node.admin()) {
      admin.ask('"' + AdminSocket.AWAIT_STOP + '"', watch);
    } catch (ClientException failure) {
      if (watch.isRequested) {
        throw failure;
      }
      request.run(); // A user may stop a node of any release with the command of this one.
    }
  }

  @Override
  public void log(String message) {
    isRequested = true;
    request.run();
  }

  @Override
  public void json(@Nullable Object value) {}
}
