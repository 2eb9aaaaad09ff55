package dev.verdigris.sqlite;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// Receives the result of a SQL function call. The last value set wins. The object is a reused
/// view; see [ScalarFunction].
public final class FunctionResult {
  private long context;

  FunctionResult() {}

  /// Sets the `sqlite3_context*`.
  void pointAt(long context) {
    this.context = context;
  }

  long currentContext() {
    return context;
  }

  public void setNull() {
    Native.resultNull(context);
  }

  public void setLong(long value) {
    Native.resultLong(context, value);
  }

  /// NaN becomes NULL.
  public void setDouble(double value) {
    Native.resultDouble(context, value);
  }

  public void setText(@Nullable String value) {
    if (value == null) {
      setNull();
    } else {
      setTextUtf8(value.getBytes(StandardCharsets.UTF_8));
    }
  }

  /// Sets a text result from UTF-8 bytes, which are copied but not validated.
  public void setTextUtf8(byte[] utf8) {
    Native.resultText(context, utf8);
  }

  public void setBlob(byte @Nullable [] value) {
    if (value == null) {
      setNull();
    } else {
      Native.resultBlob(context, value);
    }
  }

  /// Sets the result to one of the arguments, preserving its type.
  public void setArgument(Arguments arguments, int argument) {
    Native.resultValue(context, arguments.value(argument));
  }

  /// Fails the statement with this message.
  public void setError(String message) {
    Native.resultError(context, message.getBytes(StandardCharsets.UTF_8));
  }

  /// Fails the statement with the throwable's message, or as out of memory if the message cannot be
  /// set.
  void setFailure(Throwable thrown) {
    try {
      setError(UpcallFailures.message(thrown));
    } catch (Throwable _) {
      Native.resultNoMemory(context);
    }
  }
}
