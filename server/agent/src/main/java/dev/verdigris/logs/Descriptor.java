package dev.verdigris.logs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The standard streams of the process.
public enum Descriptor {
  INPUT(0),
  OUTPUT(1),
  ERROR(2);

  private final int number;

  Descriptor(int number) {
    this.number = number;
  }

  /// Returns whether the stream is a terminal. The JDK only reports this for input and output
  /// together, so this method reads Linux's `/proc`. On other systems it returns false.
  public boolean isTerminal() {
    try {
      String device = Files.readSymbolicLink(Path.of("/proc/self/fd/" + number)).toString();
      return device.startsWith("/dev/pts/")
          || device.startsWith("/dev/tty")
          || device.equals("/dev/console");
    } catch (IOException | UnsupportedOperationException _) {
      return false;
    }
  }
}
