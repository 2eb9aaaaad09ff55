package dev.verdigris.postgres.jdbc;

import static java.util.Objects.requireNonNull;

import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.postgresql.util.DriverInfo;

/// Runs all cases against the server specified by environment variables, as described in
/// `testing/postgres/clients/README.md`. The arguments are pgjdbc properties, such as
/// `prepareThreshold=1`.
final class Matrix {
  private static final int CASE_SECONDS_MAX = 30;

  private Matrix() {}

  static void main(String[] arguments) throws InterruptedException {
    var server = server(arguments);
    System.out.println("version " + DriverInfo.DRIVER_VERSION);
    var worker = Executors.newThreadPerTaskExecutor(Thread.ofPlatform().daemon().factory());
    for (var testCase : Case.all()) {
      var future =
          worker.submit(() -> {
            testCase.body().run(server);
            return testCase;
          });
      try {
        future.get(CASE_SECONDS_MAX, TimeUnit.SECONDS);
        System.out.println("ok " + testCase.name());
      } catch (ExecutionException e) {
        System.out.println(
            "failed "
                + testCase.name()
                + ": "
                + String.valueOf(e.getCause()).strip().replaceAll("\\s+", " "));
      } catch (TimeoutException _) {
        System.out.println(
            "failed " + testCase.name() + ": timed out after " + CASE_SECONDS_MAX + " seconds");
      }
    }
  }

  private static Server server(String... arguments) {
    var properties = new Properties();
    properties.setProperty("user", variable("PGUSER"));
    properties.setProperty("password", variable("PGPASSWORD"));
    properties.setProperty("sslmode", variable("PGSSLMODE"));
    if (System.getenv("PGSSLROOTCERT") instanceof String caFile) {
      properties.setProperty("sslrootcert", caFile);
    }
    for (String argument : arguments) {
      int equals = argument.indexOf('=');
      properties.setProperty(argument.substring(0, equals), argument.substring(equals + 1));
    }
    return new Server(
        variable("PGHOST"),
        Integer.parseInt(variable("PGPORT")),
        variable("PGDATABASE"),
        properties);
  }

  private static String variable(String name) {
    return requireNonNull(System.getenv(name), name);
  }
}
