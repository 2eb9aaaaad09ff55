package dev.verdigris.cli.service;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;

/// Calls C library functions that have no Java equivalent. The constants are those of Linux.
final class HostCalls {
  private static final int AF_UNIX = 1;
  private static final int SOCK_DGRAM = 2;
  private static final int SOCK_CLOEXEC = 0x80000;
  private static final int MSG_NOSIGNAL = 0x4000;

  /// The size of `sockaddr_un`: two bytes for the address family, and the rest for the path.
  private static final int ADDRESS_BYTES = 110;

  private HostCalls() {}

  /// Sends `message` to a Unix datagram socket, which Java's channels do not support. Blocks while
  /// the receiver's queue is full.
  ///
  /// @param path a file path, or `@` followed by a name in Linux's abstract namespace
  /// @return whether the message was sent
  static boolean sendDatagram(String path, String message) {
    byte[] name = path.getBytes(StandardCharsets.UTF_8);
    if (name.length > ADDRESS_BYTES - 2) {
      return false;
    }
    if (name[0] == '@') {
      name[0] = 0;
    }
    MethodHandle socket = function("socket", JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT);
    MethodHandle sendTo =
        function("sendto", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT, ADDRESS, JAVA_INT);
    MethodHandle close = function("close", JAVA_INT, JAVA_INT);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment address = arena.allocate(ADDRESS_BYTES, Short.BYTES);
      address.set(JAVA_SHORT, 0, (short) AF_UNIX);
      MemorySegment.copy(name, 0, address, JAVA_BYTE, 2, name.length);
      MemorySegment text = arena.allocateFrom(message);
      long bytes = text.byteSize() - 1; // excludes the terminating NUL
      int descriptor = (int) socket.invokeExact(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
      if (descriptor < 0) {
        return false;
      }
      long sent =
          (long)
              sendTo.invokeExact(descriptor, text, bytes, MSG_NOSIGNAL, address, 2 + name.length);
      int _ = (int) close.invokeExact(descriptor);
      return sent == bytes;
    } catch (Throwable impossible) { // declared by `invokeExact`, but C cannot throw
      throw new IllegalStateException(impossible);
    }
  }

  /// Restores the default action for a signal, which terminates the process immediately.
  static void restoreDefault(int signal) {
    MethodHandle set = function("signal", ADDRESS, JAVA_INT, ADDRESS);
    try {
      MemorySegment _ = (MemorySegment) set.invokeExact(signal, MemorySegment.NULL);
    } catch (Throwable impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  @SuppressWarnings("restricted") // the manifest enables native access
  private static MethodHandle function(
      String name, MemoryLayout result, MemoryLayout... parameters) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(result, parameters));
  }
}
