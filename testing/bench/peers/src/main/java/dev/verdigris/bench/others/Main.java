package dev.verdigris.bench.others;

import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;

/// Starts `bench/run` with the products that `peers` compares Verdigris with.
final class Main {
  /// Of etcd's client, which tells everybody how it speaks TCP. Kept, or its level is forgotten.
  private static final Logger GRPC = Logger.getLogger("io.grpc");

  private Main() {}

  public static void main(String[] args) {
    GRPC.setLevel(Level.WARNING);
    dev.verdigris.bench.Main.run(args, List.of(new Etcd(), new Nats(), new Postgres()));
  }
}
