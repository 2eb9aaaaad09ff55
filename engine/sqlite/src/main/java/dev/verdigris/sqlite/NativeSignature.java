package dev.verdigris.sqlite;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_DOUBLE;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.invoke.MethodHandle;
import java.util.Collections;
import org.jspecify.annotations.Nullable;

/// The generic call signatures that all native functions share.
///
/// The JVM generates bytecode for each distinct signature on first use, which takes milliseconds,
/// and the exact C types would need 45 signatures. Each function is therefore called as if all its
/// integers and pointers were 64-bit words, and as if it had as many parameters as the generic
/// signature. The calling conventions of 64-bit Unix systems allow this: each such argument
/// occupies a whole register, of which the function reads only the declared part; undeclared
/// registers are ignored; and floating-point values use separate registers. Arguments passed on the
/// stack (the seventh and later) must be pointers, which fill their slot.
///
/// *Critical* signatures use [Linker.Option#critical].
enum NativeSignature {
  /// Up to nine words.
  WORDS(
      FunctionDescriptor.of(
          JAVA_LONG, Collections.nCopies(9, JAVA_LONG).toArray(MemoryLayout[]::new))),

  /// Ten words.
  TEN_WORDS(
      FunctionDescriptor.of(
          JAVA_LONG, Collections.nCopies(10, JAVA_LONG).toArray(MemoryLayout[]::new))),

  /// Two words, then up to seven variadic arguments. Apple processors pass variadic arguments
  /// differently; elsewhere this is an ordinary call.
  VARIADIC(
      WORDS.descriptor,
      System.getProperty("os.name").startsWith("Mac")
          ? new Linker.Option[] {Linker.Option.firstVariadicArg(2)}
          : new Linker.Option[0]),

  /// Up to three words.
  CRITICAL_WORDS(
      FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
      Linker.Option.critical(false)),

  /// A word, the bytes of a Java array, up to three words.
  CRITICAL_BYTES_SECOND(
      FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, ADDRESS, JAVA_LONG, JAVA_LONG, JAVA_LONG),
      Linker.Option.critical(true)),

  /// Two words, the bytes of a Java array, up to three words.
  CRITICAL_BYTES_THIRD(
      FunctionDescriptor.of(
          JAVA_LONG, JAVA_LONG, JAVA_LONG, ADDRESS, JAVA_LONG, JAVA_LONG, JAVA_LONG),
      Linker.Option.critical(true)),

  /// Up to two words and a `double`.
  CRITICAL_DOUBLE(
      FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_DOUBLE),
      Linker.Option.critical(false)),

  /// Up to two words, returning a `double`.
  CRITICAL_TO_DOUBLE(
      FunctionDescriptor.of(JAVA_DOUBLE, JAVA_LONG, JAVA_LONG), Linker.Option.critical(false));

  private final FunctionDescriptor descriptor;
  private final Linker.Option[] options;

  /// The downcall handle, whose first argument is the function address. Null until [#prepare] runs.
  private @Nullable MethodHandle call;

  NativeSignature(FunctionDescriptor descriptor, Linker.Option... options) {
    this.descriptor = descriptor;
    this.options = options;
  }

  /// Links the downcall handle for this signature, if necessary, and returns it.
  @SuppressWarnings("restricted")
  synchronized MethodHandle prepare() {
    MethodHandle handle = call;
    if (handle == null) {
      handle = Linker.nativeLinker().downcallHandle(descriptor, options);
      call = handle;
    }
    return handle;
  }
}
