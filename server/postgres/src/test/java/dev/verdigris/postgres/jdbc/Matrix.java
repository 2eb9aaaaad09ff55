package dev.verdigris.postgres.jdbc;

import static java.util.Objects.requireNonNull;

import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.postgresql.util.DriverInfo;

/// Does all cases against the server that the environment names, as `testing/postgres/clients/README.md`
/// has it. Arguments are properties of pgjdbc: `prepareThreshold=1`.
final class Matrix {
  private static final int CASE_SECONDS_MAX = 30;

  private Matrix() {}

  static void main(String[] arguments) throws InterruptedException {
    var server = server(arguments);
    System.out.println("version " + DriverInfo.DRIVER_VERSION);
    var worker = Executors.newThreadPerTaskExecutor(Thread.ofPlatform().daemon().factory());
    for (var each : Case.all()) {
      var ended =
          worker.submit(
              () -> {
                each.work().run(server);
                return each;
              });
      try {
        ended.get(CASE_SECONDS_MAX, TimeUnit.SECONDS);
        System.out.println("ok " + each.name());
      } catch (ExecutionException e) {
        System.out.println(
            "failed "
                + each.name()
                + ": "
                + String.valueOf(e.getCause()).strip().replaceAll("\\s+", " "));
      } catch (TimeoutException _) {
        System.out.println(
            "failed " + each.name() + ": has not ended after " + CASE_SECONDS_MAX + " seconds");
      }
    }
  }

  private static Server server(String... arguments) {
    var properties = new Properties();
    properties.setProperty("user", variable("PGUSER"));
    properties.setProperty("password", variable("PGPASSWORD"));
    properties.setProperty("sslmode", variable("PGSSLMODE"));
    if (System.getenv("PGSSLROOTCERT") instanceof String authority) {
      properties.setProperty("sslrootcert", authority);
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
