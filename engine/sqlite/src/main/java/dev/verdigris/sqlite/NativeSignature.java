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

/// The few ways in which native functions are called, each for many functions.
///
/// Java compiles each shape of call to bytecode when a process first asks for it, which takes
/// milliseconds. With the exact types of C there were forty-five. So a function is called as if
/// each of its integers and pointers were a word of 64 bits, and as if it had as many as the shape
/// has.
/// The conventions of 64-bit Unix systems allow that: such an argument has a whole register, of
/// which the function reads the part that it declares; it does not look at registers that it does
/// not declare; numbers with a point have registers of their own. Arguments that lie on the stack,
/// from the seventh on, must be pointers, which fill their place.
///
/// *Quick* calls are critical in the sense of [Linker.Option#critical].
enum NativeSignature {
  /// Up to nine words.
  WORDS(
      FunctionDescriptor.of(
          JAVA_LONG, Collections.nCopies(9, JAVA_LONG).toArray(MemoryLayout[]::new))),

  /// Two words, then up to seven as variable arguments. These have places of their own on Apple's
  /// processors; elsewhere that is a call like others.
  VARIADIC(
      WORDS.descriptor,
      System.getProperty("os.name").startsWith("Mac")
          ? new Linker.Option[] {Linker.Option.firstVariadicArg(2)}
          : new Linker.Option[0]),

  /// Up to three words.
  QUICK_WORDS(
      FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
      Linker.Option.critical(false)),

  /// A word, the bytes of a Java array, up to three words.
  QUICK_BYTES_SECOND(
      FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, ADDRESS, JAVA_LONG, JAVA_LONG, JAVA_LONG),
      Linker.Option.critical(true)),

  /// Two words, the bytes of a Java array, up to three words.
  QUICK_BYTES_THIRD(
      FunctionDescriptor.of(
          JAVA_LONG, JAVA_LONG, JAVA_LONG, ADDRESS, JAVA_LONG, JAVA_LONG, JAVA_LONG),
      Linker.Option.critical(true)),

  /// Up to two words and a `double`.
  QUICK_DOUBLE(
      FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_DOUBLE),
      Linker.Option.critical(false)),

  /// Up to two words, for a `double`.
  QUICK_TO_DOUBLE(
      FunctionDescriptor.of(JAVA_DOUBLE, JAVA_LONG, JAVA_LONG), Linker.Option.critical(false));

  private final FunctionDescriptor descriptor;
  private final Linker.Option[] options;

  /// Of a function that is its first argument; null until it is prepared.
  private @Nullable MethodHandle call;

  NativeSignature(FunctionDescriptor descriptor, Linker.Option... options) {
    this.descriptor = descriptor;
    this.options = options;
  }

  /// Has Java compile it now, for the method of [Calls] that has this shape.
  @SuppressWarnings("restricted")
  synchronized MethodHandle prepare() {
    MethodHandle known = call;
    if (known == null) {
      known = Linker.nativeLinker().downcallHandle(descriptor, options);
      call = known;
    }
    return known;
  }
}
