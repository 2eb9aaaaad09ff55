package dev.verdigris.bench.others;

import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;

/// The entry point of `bench/run peers`, which registers the products to compare Verdigris with.
final class Main {
  /// The logger of etcd's client, which logs its TCP transport at startup. The strong reference
  /// keeps the configured level from being garbage-collected.
  private static final Logger GRPC = Logger.getLogger("io.grpc");

  private Main() {}

  public static void main(String[] args) {
    GRPC.setLevel(Level.WARNING);
    dev.verdigris.bench.Main.run(args, List.of(new Etcd(), new Nats(), new Postgres()));
  }
}
