package dev.verdigris.cli;

import dev.verdigris.model.ActorId;
import java.util.UUID;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// Registers the converters for option values. Their error messages avoid Java terminology.
final class Values {
  private static final String WHOLE = "an integer, or is too large";

  private Values() {}

  static CommandLine readBy(CommandLine command) {
    return command
        .registerConverter(long.class, converter(Long::valueOf, WHOLE))
        .registerConverter(Long.class, converter(Long::valueOf, WHOLE))
        .registerConverter(int.class, converter(Integer::valueOf, WHOLE))
        .registerConverter(Integer.class, converter(Integer::valueOf, WHOLE))
        .registerConverter(Double.class, converter(Double::valueOf, "a number"))
        .registerConverter(UUID.class, converter(UUID::fromString, "a UUID"))
        .registerConverter(ActorId.class, converter(ActorId::parse, "an actor ID"))
        .registerConverter(ApiAddress.class, Values::address);
  }

  private static ApiAddress address(String text) {
    try {
      return ApiAddress.parse(text);
    } catch (IllegalArgumentException wrong) {
      throw new TypeConversionException(wrong.getMessage());
    }
  }

  private static <T> ITypeConverter<T> converter(Function<String, T> reading, String expected) {
    return text -> {
      try {
        return reading.apply(text);
      } catch (IllegalArgumentException _) {
        throw new TypeConversionException("'" + text + "' is not " + expected);
      }
    };
  }
}
