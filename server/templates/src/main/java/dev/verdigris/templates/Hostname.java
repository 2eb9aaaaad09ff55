package dev.verdigris.templates;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The name of this machine.
final class Hostname {
  private static final Path KERNEL = Path.of("/proc/sys/kernel/hostname");

  private Hostname() {}

  static String read() {
    try {
      return Files.readString(KERNEL).strip();
    } catch (IOException _) {
      // Not Linux. Elsewhere Java has to ask for the address as well, which may take a while.
      try {
        return InetAddress.getLocalHost().getHostName();
      } catch (UnknownHostException _) {
        return "localhost";
      }
    }
  }
}
