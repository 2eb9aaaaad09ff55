package dev.verdigris.cli;

import dev.verdigris.cli.support.ApiAddress;
import java.util.UUID;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// Registers the converters for option values. Their error messages avoid Java terminology.
final class OptionConverters {
  private static final String EXPECTED_INTEGER = "an integer, or is too large";

  private OptionConverters() {}

  static CommandLine registerWith(CommandLine command) {
    return command
        .registerConverter(long.class, converter(Long::valueOf, EXPECTED_INTEGER))
        .registerConverter(Long.class, converter(Long::valueOf, EXPECTED_INTEGER))
        .registerConverter(int.class, converter(Integer::valueOf, EXPECTED_INTEGER))
        .registerConverter(Integer.class, converter(Integer::valueOf, EXPECTED_INTEGER))
        .registerConverter(Double.class, converter(Double::valueOf, "a number"))
        .registerConverter(UUID.class, converter(UUID::fromString, "a UUID"))
        .registerConverter(ApiAddress.class, OptionConverters::address);
  }

  private static ApiAddress address(String text) {
    try {
      return ApiAddress.parse(text);
    } catch (IllegalArgumentException invalid) {
      throw new TypeConversionException(invalid.getMessage());
    }
  }

  private static <T> ITypeConverter<T> converter(Function<String, T> parser, String expected) {
    return text -> {
      try {
        return parser.apply(text);
      } catch (IllegalArgumentException _) {
        throw new TypeConversionException("'" + text + "' is not " + expected);
      }
    };
  }
}
