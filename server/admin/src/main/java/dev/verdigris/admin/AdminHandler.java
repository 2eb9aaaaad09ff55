package dev.verdigris.admin;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Executes admin requests of one type.
@FunctionalInterface
public interface AdminHandler<R extends AdminRequest> {
  /// The line by which a script tells that a set-up command has found everything as requested.
  String UNCHANGED = "Nothing changed.";

  /// Sends the replies to a request, in order.
  interface Replies {
    /// Sends a line for the operator.
    void log(String message) throws IOException;

    default void reportUnchanged() throws IOException {
      log(UNCHANGED);
    }

    /// Sends a value that consists of maps with string keys, lists, strings, numbers, booleans and
    /// null.
    void json(@Nullable Object value) throws IOException;

    default void send(AdminReply reply) throws IOException {
      json(reply.toJson());
    }

    /// Sends one value, which is an array.
    default void sendArray(List<? extends AdminReply> elements) throws IOException {
      json(elements.stream().map(AdminReply::toJson).toList());
    }

    /// Returns the operating system's user that has sent the request.
    default String user() {
      return "unknown";
    }
  }

  /// Runs on the connection's virtual thread and may block. The client receives `"Success"` when
  /// this method returns, and the message of the exception if it throws.
  void handle(R request, Replies replies) throws Exception;
}
