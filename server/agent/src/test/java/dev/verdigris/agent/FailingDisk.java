package dev.verdigris.agent;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/// Simulates a failing disk: a file that this process has open discards all further writes, and
/// every `fsync` on it fails. Works on Linux, without special privileges.
final class FailingDisk {
  private static final Path OPEN_FILES = Path.of("/proc/self/fd");
  private static final MethodHandle DUP2 = dup2();

  private FailingDisk() {}

  static void failWritesTo(Path file) throws IOException {
    try (var devNull = FileChannel.open(Path.of("/dev/null"), StandardOpenOption.WRITE)) {
      if (!devNull.isOpen()) {
        throw new AssertionError("cannot open /dev/null");
      }
      int from = descriptorsOf(Path.of("/dev/null")).getFirst();
      for (int descriptor : descriptorsOf(file)) {
        replace(from, descriptor);
      }
    }
  }

  private static List<Integer> descriptorsOf(Path file) throws IOException {
    Path real = file.toRealPath();
    try (Stream<Path> all = Files.list(OPEN_FILES)) {
      return all.filter(descriptor -> refersTo(descriptor, real))
          .map(descriptor -> Integer.valueOf(descriptor.getFileName().toString()))
          .toList();
    }
  }

  private static boolean refersTo(Path descriptor, Path file) {
    try {
      return Files.readSymbolicLink(descriptor).equals(file);
    } catch (IOException _) { // the descriptor was closed in the meantime
      return false;
    }
  }

  private static void replace(int from, int to) {
    try {
      if ((int) DUP2.invokeExact(from, to) != to) {
        throw new AssertionError("dup2 failed to replace the file descriptor");
      }
    } catch (Throwable e) {
      throw new AssertionError(e);
    }
  }

  @SuppressWarnings("restricted")
  private static MethodHandle dup2() {
    var linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow("dup2"),
        FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT));
  }
}
