package dev.verdigris.node.runtime;

/// Measures for how many consecutive polls a thread has been busy with the same job. Counting polls
/// instead of time keeps a pause of the whole process from looking like a stall. Not thread-safe.
final class StallDetector {
  /// The job ID of a thread that holds up nothing.
  static final long NO_JOB = 0;

  private long job = NO_JOB;
  private int polls;

  /// Records the current job, and returns how many earlier polls have seen it.
  int poll(long currentJob) {
    polls = currentJob != NO_JOB && currentJob == job ? polls + 1 : 0;
    job = currentJob;
    return polls;
  }
}
