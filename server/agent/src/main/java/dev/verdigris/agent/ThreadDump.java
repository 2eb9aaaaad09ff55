package dev.verdigris.agent;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;

/// Formats the stacks of the platform threads, which own all state of a node.
final class ThreadDump {
  private ThreadDump() {}

  static String take() {
    var text = new StringBuilder();
    for (ThreadInfo thread : ManagementFactory.getThreadMXBean().dumpAllThreads(false, false)) {
      // The first line has the state, the lock and its owner. The others have only eight frames.
      text.append(thread.toString().lines().findFirst().orElseThrow()).append('\n');
      for (StackTraceElement frame : thread.getStackTrace()) {
        text.append("\tat ").append(frame).append('\n');
      }
      text.append('\n');
    }
    return text.toString();
  }
}
