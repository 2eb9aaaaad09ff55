package dev.verdigris.cli.service;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Calls C library functions that have no Java equivalent. The constants and structures are those of
/// Linux on x86-64 and ARM64.
final class HostCalls {
  /// In place of a file descriptor, and the result of a call that has failed.
  static final int NONE = -1;

  private static final int AF_UNIX = 1;
  private static final int AF_INET = 2;
  private static final int AF_INET6 = 10;
  private static final int SOCK_DGRAM = 2;
  private static final int SOCK_CLOEXEC = 0x80000;
  private static final int MSG_NOSIGNAL = 0x4000;
  private static final int SOL_SOCKET = 1;
  private static final int SCM_RIGHTS = 1;
  private static final int SO_TYPE = 3;
  private static final int SO_ACCEPTCONN = 30;
  private static final int SO_DOMAIN = 39;

  /// The size of `sockaddr_un`: two bytes for the address family, and the rest for the path. The
  /// addresses of IPv4 and IPv6 are smaller.
  private static final int ADDRESS_BYTES = 110;

  /// The size of a `cmsghdr` with one file descriptor, before padding.
  private static final int RIGHTS_BYTES = 20;

  /// Calls any function with up to five integer or pointer arguments, which all travel in registers.
  /// Each further signature would generate classes during the start.
  @SuppressWarnings("restricted") // the manifest enables native access
  private static final MethodHandle CALL =
      Linker.nativeLinker()
          .downcallHandle(
              FunctionDescriptor.of(
                  JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG));

  private HostCalls() {}

  /// Sends `message` to a Unix datagram socket, which Java's channels do not support. Blocks while
  /// the receiver's queue is full.
  ///
  /// @param path a file path, or `@` followed by a name in Linux's abstract namespace
  /// @param attached a file descriptor of which the receiver gets a copy, or [#NONE]
  /// @return whether the message was sent
  static boolean sendDatagram(String path, String message, int attached) {
    byte[] name = path.getBytes(StandardCharsets.UTF_8);
    if (name.length > ADDRESS_BYTES - 2) {
      return false;
    }
    if (name[0] == '@') {
      name[0] = 0;
    }
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment address = arena.allocate(ADDRESS_BYTES, Short.BYTES);
      address.set(JAVA_SHORT, 0, (short) AF_UNIX);
      MemorySegment.copy(name, 0, address, JAVA_BYTE, 2, name.length);
      MemorySegment text = arena.allocateFrom(message);
      long bytes = text.byteSize() - 1; // excludes the terminating NUL
      MemorySegment iovec = arena.allocateFrom(JAVA_LONG, text.address(), bytes);
      // These rely on little-endian order, where a 32-bit field has the low half of its 64 bits.
      MemorySegment cmsghdr =
          arena.allocateFrom(
              JAVA_LONG, RIGHTS_BYTES, SOL_SOCKET | ((long) SCM_RIGHTS << 32), attached);
      long controlBytes = attached == NONE ? 0 : cmsghdr.byteSize();
      MemorySegment msghdr =
          arena.allocateFrom(
              JAVA_LONG,
              address.address(),
              2L + name.length,
              iovec.address(),
              1,
              cmsghdr.address(),
              controlBytes,
              0);
      int socket = call("socket", AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
      if (socket == NONE) {
        return false;
      }
      int sent = call("sendmsg", socket, msghdr.address(), MSG_NOSIGNAL);
      close(socket);
      return sent == bytes;
    }
  }

  /// Restores the default action for a signal, which terminates the process immediately.
  static void restoreDefault(int signal) {
    int _ = call("signal", signal, 0);
  }

  static void exit(int status) {
    int _ = call("_exit", status);
  }

  /// Returns another descriptor for the same file, or [#NONE].
  static int duplicate(int descriptor) {
    return call("dup", descriptor);
  }

  /// Closes `target`, and atomically makes it a descriptor for the file of `source`.
  ///
  /// @return whether that has succeeded
  static boolean duplicateTo(int source, int target) {
    return call("dup2", source, target) == target;
  }

  static void close(int descriptor) {
    int _ = call("close", descriptor);
  }

  static boolean isDatagramSocket(int descriptor) {
    return socketOption(descriptor, SO_TYPE) == SOCK_DGRAM;
  }

  static boolean isListeningSocket(int descriptor) {
    return socketOption(descriptor, SO_ACCEPTCONN) == 1;
  }

  static int addressFamily(int descriptor) {
    return socketOption(descriptor, SO_DOMAIN);
  }

  /// Returns the address of an IP socket, or null for any other descriptor.
  static @Nullable InetSocketAddress localAddress(int descriptor) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment address = arena.allocate(ADDRESS_BYTES, Long.BYTES);
      MemorySegment length = arena.allocateFrom(JAVA_INT, ADDRESS_BYTES);
      if (call("getsockname", descriptor, address.address(), length.address()) == NONE) {
        return null;
      }
      byte[] bytes = address.toArray(JAVA_BYTE);
      int port = ByteBuffer.wrap(bytes).getChar(2);
      byte[] host =
          switch (address.get(JAVA_SHORT, 0)) {
            case AF_INET -> Arrays.copyOfRange(bytes, 4, 8);
            case AF_INET6 -> Arrays.copyOfRange(bytes, 8, 24);
            default -> null;
          };
      return host == null ? null : new InetSocketAddress(InetAddress.getByAddress(host), port);
    } catch (UnknownHostException impossible) { // thrown only for an array of another length
      throw new IllegalStateException(impossible);
    }
  }

  private static int socketOption(int descriptor, int option) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment value = arena.allocate(JAVA_INT);
      MemorySegment length = arena.allocateFrom(JAVA_INT, Integer.BYTES);
      int result =
          call("getsockopt", descriptor, SOL_SOCKET, option, value.address(), length.address());
      return result == NONE ? NONE : value.get(JAVA_INT, 0);
    }
  }

  private static int call(String function, long... arguments) {
    MemorySegment address = Linker.nativeLinker().defaultLookup().findOrThrow(function);
    long[] all = Arrays.copyOf(arguments, 5);
    try {
      return (int) (long) CALL.invokeExact(address, all[0], all[1], all[2], all[3], all[4]);
    } catch (Throwable impossible) { // declared by `invokeExact`, but C cannot throw
      throw new IllegalStateException(impossible);
    }
  }
}
