package dev.verdigris.node.lifecycle;

/// Thrown when a request needs the event loop of an actor that has stopped, because the node is
/// shutting down or restarting as a new actor.
public final class NodeStoppingException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  public NodeStoppingException() {
    super("the node is stopping");
  }
}
