package dev.verdigris.logs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The streams that a process begins with.
public enum Descriptor {
  INPUT(0),
  OUTPUT(1),
  ERROR(2);

  private final int number;

  Descriptor(int number) {
    this.number = number;
  }

  /// Whether it is a terminal. The JDK tells only about input and output together, so Linux is
  /// asked; elsewhere the answer is no.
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
