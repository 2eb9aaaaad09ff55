package dev.verdigris.bench.engine;

import dev.verdigris.bench.harness.Cpu;

/// A prepared benchmark variant that runs once.
interface Trial extends AutoCloseable {
  /// Runs the workload.
  ///
  /// @return the measured value; see [Benchmark#quantity]
  long run();

  @Override
  void close();

  /// Returns a trial that measures the CPU time of `work` on the calling thread.
  static Trial timed(Database database, Runnable work) {
    return measured(database, () -> Cpu.nanosOf(work));
  }

  /// Returns a trial whose value is computed by `work`.
  static Trial measured(Database database, Measured work) {
    return new Trial() {
      @Override
      public long run() {
        return work.run();
      }

      @Override
      public void close() {
        database.close();
      }
    };
  }

  /// Runs a workload and returns the measured value.
  @FunctionalInterface
  interface Measured {
    long run();
  }
}
