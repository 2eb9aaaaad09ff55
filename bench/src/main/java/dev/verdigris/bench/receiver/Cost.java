package dev.verdigris.bench.receiver;

import dev.verdigris.bench.harness.Agent;
import dev.verdigris.bench.harness.ResourceUsage;
import java.io.IOException;
import java.time.Duration;

/// What a receiver used under one load. Rates refer to the load's nominal duration, so that a machine
/// that is too slow for the load does not lower them.
///
/// @param cpuPercent of one core
/// @param diskKilobytes per second
/// @param memoryMebibytes resident at the end
/// @param anonymousMebibytes the part of that memory that is not mapped from files
record Cost(
    double cpuPercent, double diskKilobytes, double memoryMebibytes, double anonymousMebibytes) {
  /// Applies a load for a given time, or longer if the machine is too slow.
  interface Work {
    void run(Duration duration) throws IOException, InterruptedException;
  }

  /// Returns what an agent uses during some work.
  static Cost of(Agent agent, Work work, Duration duration)
      throws IOException, InterruptedException {
    ProcessHandle process = agent.process().handle();
    double cpuBefore = agent.cpuSeconds();
    long writtenBefore = ResourceUsage.writtenBytes(process);
    work.run(duration);
    agent.process().requireRunning();
    double memory = agent.memoryMebibytes();
    return new Cost(
        100 * (agent.cpuSeconds() - cpuBefore) / duration.toSeconds(),
        (ResourceUsage.writtenBytes(process) - writtenBefore) / 1e3 / duration.toSeconds(),
        memory,
        memory - agent.fileMebibytes());
  }
}
