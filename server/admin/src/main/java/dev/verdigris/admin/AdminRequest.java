package dev.verdigris.admin;

import dev.verdigris.client.AdminClient;
import dev.verdigris.json.JsonTrees;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A request on the admin socket.
///
/// In JSON, a request is its name, or an object with one key that names its group: `"Ping"`,
/// `{"Cluster":"Members"}`, `{"Cluster":{"SetId":7}}`.
public interface AdminRequest {
  /// Returns the JSON form as maps, lists and scalars.
  Object toJson();

  /// Returns the JSON text that a client sends.
  default String encode() {
    return JsonTrees.toText(toJson());
  }

  /// Sends this request and returns the values of the reply. Lines for the operator are discarded.
  ///
  /// @throws dev.verdigris.client.ClientException if the request fails
  default List<@Nullable Object> send(AdminClient client) {
    var values = new ArrayList<@Nullable Object>();
    send(client, _ -> {}, values::add);
    return values;
  }

  /// Sends this request, and passes on the lines for the operator and the values as they arrive.
  default void send(AdminClient client, Consumer<String> lines, Consumer<@Nullable Object> values) {
    client.ask(
        encode(),
        new AdminClient.Replies() {
          @Override
          public void log(String message) {
            lines.accept(message);
          }

          @Override
          public void json(@Nullable Object value) {
            values.accept(value);
          }
        });
  }

  /// Returns the request `{"GROUP":"NAME"}`, which has no arguments.
  static AdminRequest named(String group, String name) {
    return () -> Map.of(group, name);
  }
}
