import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Instant;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.internal.license.VersionPrinter;

/// Flyway, with migrations in SQL.
final class Migrate {
  private static final int REPLICATION_SECONDS_MAX = 30;

  private interface Case {
    void run() throws Exception;
  }

  private static String url(String portVariable) {
    return "jdbc:postgresql://%s:%s/%s?sslmode=%s&sslrootcert=%s"
        .formatted(
            env("PGHOST"),
            env(portVariable),
            env("PGDATABASE"),
            env("PGSSLMODE"),
            env("PGSSLROOTCERT"));
  }

  private static String env(String name) {
    return System.getenv().getOrDefault(name, "");
  }

  private static void report(String name, Case each) {
    String outcome = "ok " + name;
    try {
      each.run();
    } catch (Exception e) {
      outcome = "failed " + name + ": " + String.valueOf(e.getMessage()).replaceAll("\\s+", " ");
    }
    System.out.println(outcome);
  }

  private static void expect(Object got, Object wanted) {
    if (!wanted.equals(got)) {
      throw new IllegalStateException(got + " instead of " + wanted);
    }
  }

  public static void main(String[] arguments) {
    Flyway flyway = flyway("PGPORT");
    System.out.println("version " + VersionPrinter.getVersion());
    report("up", () -> expect(flyway.migrate().migrationsExecuted, 2));
    report("again", () -> expect(flyway.migrate().migrationsExecuted, 0));
    report("rows", Migrate::rows);
    report("second-node", Migrate::validateSecondNode);
  }

  private static Flyway flyway(String portVariable) {
    return Flyway.configure()
        .dataSource(url(portVariable), env("PGUSER"), env("PGPASSWORD"))
        .locations("filesystem:sql")
        .load();
  }

  private static void validateSecondNode() throws InterruptedException {
    Flyway second = flyway("SECOND_PGPORT");
    Instant deadline = Instant.now().plusSeconds(REPLICATION_SECONDS_MAX);
    while (second.info().pending().length > 0 && Instant.now().isBefore(deadline)) {
      Thread.sleep(100);
    }
    second.validate();
  }

  private static void rows() throws SQLException {
    try (Connection connection =
        DriverManager.getConnection(url("PGPORT"), env("PGUSER"), env("PGPASSWORD"))) {
      try (var insert =
          connection.prepareStatement(
              "INSERT INTO book (shelf_id, title, edition) SELECT id, ?, 2 FROM shelf")) {
        insert.setString(1, "Travels");
        expect(insert.executeUpdate(), 1);
      }
      expect(state(connection, "INSERT INTO shelf (label) VALUES ('old')"), "23505");
      expect(
          state(
              connection, "INSERT INTO book (shelf_id, title, edition)" + " VALUES (7, 'Lost', 1)"),
          "23503");
      expect(
          state(
              connection,
              "INSERT INTO book (shelf_id, title) SELECT id, 'No edition'" + " FROM shelf"),
          "23502");
    }
  }

  private static String state(Connection connection, String sql) throws SQLException {
    try (var statement = connection.createStatement()) {
      statement.execute(sql);
      return "no error";
    } catch (SQLException e) {
      return e.getSQLState();
    }
  }
}
