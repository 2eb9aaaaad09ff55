import dev.verdigris.client.LiveEvent;
import dev.verdigris.client.RowSink;
import dev.verdigris.client.Session;
import dev.verdigris.client.Statement;
import dev.verdigris.client.StreamOptions;
import dev.verdigris.client.VerdigrisClient;
import java.net.URI;
import java.util.List;

/// Writes a row, reads it back, and watches it change. The arguments are node addresses. Start a
/// node with this table first:
///
/// ```sql
/// CREATE TABLE apps (name TEXT NOT NULL PRIMARY KEY, host TEXT, port INTEGER);
/// ```
final class Example {
  private Example() {}

  public static void main(String[] args) {
    List<String> addresses = args.length > 0 ? List.of(args) : List.of("http://127.0.0.1:8080");
    List<URI> nodes = addresses.stream().map(URI::create).toList();
    Session session = new VerdigrisClient(nodes, System.getenv("VERDIGRIS_API_TOKEN")).newSession();

    session.transact(
        Statement.of("DELETE FROM apps WHERE name = ?", "web"),
        Statement.of("INSERT INTO apps VALUES (?, ?, ?)", "web", "host-1", 80));

    session.query(
        Statement.of("SELECT name, host, port FROM apps"),
        null,
        new RowSink() {
          @Override
          public void columns(List<String> names) {}

          @Override
          public void row(List<Object> app) {
            System.out.println(app.get(0) + " runs on " + app.get(1) + ":" + app.get(2));
          }
        });

    var query = Statement.of("SELECT name, port FROM apps");
    try (var apps = session.subscribe(query, StreamOptions.DEFAULT)) {
      for (LiveEvent event : apps) {
        if (event instanceof LiveEvent.Complete) {
          session.transact(Statement.of("UPDATE apps SET port = 8000 WHERE name = ?", "web"));
        } else if (event instanceof LiveEvent.Change app && app.kind() == LiveEvent.Kind.UPDATE) {
          System.out.println(app.values().get(0) + " moved to port " + app.values().get(1));
          break;
        }
      }
    }
  }
}
