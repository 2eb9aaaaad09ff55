package dev.verdigris.http;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/// The body of a request, for the thread that answers it.
sealed interface Body permits BodyInput, Body.Whole {
  /// In bytes; below 0 if it is not known.
  long length();

  /// Begins to read it, once.
  ///
  /// @param memory counts what is read
  JsonParser parser(JsonFactory factory, RequestMemory.Share memory);

  /// Reads and forgets what is left, so that the connection can go on, unless that is too much.
  ///
  /// @return whether the body was read to its end
  boolean drain(int bytesMax, Duration patience);

  /// No more will come. From any thread.
  ///
  /// @param why null if the body is whole
  void end(@Nullable String why);

  /// Frees what nobody will read.
  void abandon();

  /// One that was there from the beginning.
  record Whole(byte[] bytes) implements Body {
    @Override
    public long length() {
      return bytes.length;
    }

    @Override
    public JsonParser parser(JsonFactory factory, RequestMemory.Share memory) {
      memory.read(bytes.length);
      return factory.createParser(ObjectReadContext.empty(), bytes);
    }

    @Override
    public boolean drain(int bytesMax, Duration patience) {
      return true;
    }

    @Override
    public void end(@Nullable String why) {}

    @Override
    public void abandon() {}
  }
}
