package dev.verdigris.admin;

/// Thrown when a reply lacks a field that has no default, because the node runs a different release.
public final class MissingFieldException extends RuntimeException {
  private static final long serialVersionUID = 1;

  MissingFieldException(String name) {
    super("the node's response has no `" + name + "` field because it runs a different release");
  }
}
