package dev.verdigris.component.config;

import dev.verdigris.net.tls.IpText;
import java.math.BigDecimal;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// The standard value types. Conversion is as lenient as in Corrosion, so numbers and booleans may
/// be written as strings, but a value is never rounded, truncated or allowed to overflow.
public final class Types {
  /// A string that is not blank.
  public static final Type<String> TEXT = Types::text;

  public static final Type<Boolean> FLAG = Types::flag;

  /// A file path. As in a shell, `~/` expands to the home directory, unless a directory named `~`
  /// exists.
  public static final Type<Path> PATH =
      new Type<>() {
        @Override
        public Path read(Setting setting) throws InvalidValueException {
          return path(setting);
        }

        @Override
        public boolean containsPaths() {
          return true;
        }
      };

  /// `IP:PORT`, or an interface or host name instead of the IP address; see [HostName].
  public static final Type<InetSocketAddress> ADDRESS = Types::address;

  private Types() {}

  /// Returns the type of an integer from `min` to `max`, inclusive.
  public static Type<Long> number(long min, long max) {
    return setting -> {
      long number = integer(setting);
      if (number < min || number > max) {
        throw new InvalidValueException(setting, "a number from " + min + " to " + max);
      }
      return number;
    };
  }

  /// Returns the type of a duration that is written as an integer number of seconds.
  public static Type<Duration> seconds(long min, long max) {
    Type<Long> number = number(min, max);
    return setting -> Duration.ofSeconds(number.read(setting));
  }

  /// Returns the type of an enum constant that is written as its lowercase name.
  public static <E extends Enum<E>> Type<E> choice(Class<E> choices) {
    List<E> all = Arrays.asList(choices.getEnumConstants());
    return setting -> {
      for (E choice : all) {
        if (written(choice).equals(setting.value())) {
          return choice;
        }
      }
      throw new InvalidValueException(
          setting, "one of " + all.stream().map(Types::written).collect(Collectors.joining(", ")));
    };
  }

  /// Returns an address as the TOML string that [#ADDRESS] reads.
  public static String quoted(InetSocketAddress address) {
    String ip = IpText.of(address.getAddress());
    return '"' + (ip.contains(":") ? "[" + ip + "]" : ip) + ":" + address.getPort() + '"';
  }

  public static String written(Enum<?> choice) {
    return choice.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /// Returns a type that accepts a single value or a list, which may be empty.
  public static <T> Type<List<T>> listOf(Type<T> element) {
    return new ListType<>(element, 0);
  }

  /// Returns a type that accepts a single value or a non-empty list.
  public static <T> Type<List<T>> someOf(Type<T> element) {
    return new ListType<>(element, 1);
  }

  private record ListType<T>(Type<T> element, int min) implements Type<List<T>> {
    @Override
    public List<T> read(Setting setting) throws InvalidValueException {
      var list = new ArrayList<T>();
      for (Setting item : setting.elements()) {
        list.add(element.read(item));
      }
      if (list.size() < min) {
        throw new InvalidValueException(
            setting, "a list with at least " + min + (min == 1 ? " element" : " elements"));
      }
      return List.copyOf(list);
    }

    @Override
    public boolean isList() {
      return true;
    }

    @Override
    public boolean containsPaths() {
      return element.containsPaths();
    }
  }

  private static String text(Setting setting) throws InvalidValueException {
    String text =
        switch (setting.value()) {
          case String string -> string;
          case Long _, Double _, Boolean _ -> setting.value().toString();
          default -> throw new InvalidValueException(setting, "a quoted string");
        };
    if (text.isBlank()) {
      throw new InvalidValueException(
          setting, "a non-empty string (remove the line to leave the key unset)");
    }
    return text;
  }

  private static Path path(Setting setting) throws InvalidValueException {
    if (!(setting.value() instanceof String text) || text.isBlank()) {
      throw new InvalidValueException(
          setting, "a path in quotes, such as \"/var/lib/verdigris/state.db\"");
    }
    try {
      boolean isHomeRelative = text.startsWith("~/") && !Files.exists(Path.of("~"));
      return isHomeRelative
          ? Path.of(System.getProperty("user.home"), text.substring(2))
          : Path.of(text);
    } catch (InvalidPathException _) {
      throw new InvalidValueException(setting, "a path");
    }
  }

  private static boolean flag(Setting setting) throws InvalidValueException {
    return switch (setting.value()) {
      case Boolean flag -> flag;
      case Long number -> number != 0;
      case Double number -> number != 0;
      case String text ->
          switch (text.strip().toLowerCase(Locale.ROOT)) {
            case "1", "true", "on", "yes" -> true;
            case "0", "false", "off", "no" -> false;
            default -> throw new InvalidValueException(setting, "true or false");
          };
      default -> throw new InvalidValueException(setting, "true or false");
    };
  }

  private static long integer(Setting setting) throws InvalidValueException {
    return switch (setting.value()) {
      case Long value -> value;
      case Boolean value -> value ? 1L : 0L;
      case Double _, String _ -> {
        try {
          yield new BigDecimal(setting.value().toString().strip()).longValueExact();
        } catch (ArithmeticException | NumberFormatException _) {
          throw new InvalidValueException(setting, "an integer");
        }
      }
      default -> throw new InvalidValueException(setting, "an integer");
    };
  }

  private static InetSocketAddress address(Setting setting) throws InvalidValueException {
    String text = setting.value().toString().strip();
    int colon = text.lastIndexOf(':');
    String host = text.substring(0, Math.max(colon, 0));
    try {
      int port = Integer.parseInt(text.substring(colon + 1));
      if (host.startsWith("[") && host.endsWith("]")) {
        host = host.substring(1, host.length() - 1);
      } else if (host.contains(":")) {
        throw new IllegalArgumentException("an IPv6 address without brackets");
      }
      return new InetSocketAddress(HostName.resolve(host), port);
    } catch (HostName.ResolutionException unresolved) {
      throw new InvalidValueException(
          setting,
          "a host with exactly one address (" + host + " " + unresolved.getMessage() + ")");
    } catch (IllegalArgumentException _) {
      throw new InvalidValueException(
          setting,
          "an IP address, interface name or host name followed by a port, such as"
              + " \"127.0.0.1:8787\", \"[::1]:8787\" or \"eth0:8787\"");
    }
  }
}
