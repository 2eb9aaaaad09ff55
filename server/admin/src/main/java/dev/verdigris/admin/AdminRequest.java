package dev.verdigris.admin;

import dev.verdigris.client.AdminClient;
import dev.verdigris.json.JsonTrees;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A request on the admin socket.
///
/// In JSON, a request is its name, or an object with one key that names its group: `"Ping"`,
/// `{"Cluster":"Members"}`, `{"Cluster":{"SetId":7}}`.
///
/// The comment of each request starts with the word "Request", its JSON in backticks, a colon and
/// its reply. `docs/reference/admin.md` is generated from these paragraphs, so their links are
/// relative to that page.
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

  /// Sends this request and returns its [replies][AdminReply], whether they arrive singly or in an array.
  ///
  /// @param reader the method `fromJson` of the reply's record
  default <R extends AdminReply> List<R> fetch(AdminClient client, Function<Object, R> reader) {
    return fetch(client, _ -> {}, reader);
  }

  /// Does the same, and passes on the lines for the operator.
  default <R extends AdminReply> List<R> fetch(
      AdminClient client, Consumer<String> lines, Function<Object, R> reader) {
    var replies = new ArrayList<R>();
    send(
        client,
        lines,
        value -> {
          if (value instanceof List) {
            replies.addAll(JsonFields.elements(value, reader));
          } else if (value != null) {
            replies.add(reader.apply(value));
          }
        });
    return replies;
  }

  /// Returns the request `{"GROUP":"NAME"}`, which has no arguments.
  static AdminRequest named(String group, String name) {
    return () -> Map.of(group, name);
  }
}
