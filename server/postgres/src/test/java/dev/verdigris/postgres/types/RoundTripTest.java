package dev.verdigris.postgres.types;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class RoundTripTest {
  private static final int VALUES = Integer.getInteger("verdigris.types.values", 500);

  static List<PgType> types() {
    return PgType.all().stream().filter(type -> type.elementType() == null).toList();
  }

  @ParameterizedTest
  @MethodSource("types")
  void scalarValuesRoundTrip(PgType type) {
    try (var connection = Connection.openMemory();
        var row = connection.prepare("SELECT ?1")) {
      for (int seed = 0; seed < VALUES; seed++) {
        Value value = value(type, new Random(seed));
        for (boolean binary : new boolean[] {false, true}) {
          assertThat(roundTrip(row, value, type, binary))
              .as("%s, binary: %s, seed: %d", type, binary, seed)
              .isEqualTo(value);
        }
      }
    }
  }

  @ParameterizedTest
  @MethodSource("types")
  void arraysRoundTrip(PgType type) {
    PgType array = type.arrayType();
    if (array == null) {
      return;
    }
    try (var connection = Connection.openMemory();
        var row = connection.prepare("SELECT ?1")) {
      for (int seed = 0; seed < VALUES / 10; seed++) {
        var random = new Random(seed);
        Value value = array(type, random).json(array);
        for (boolean binary : new boolean[] {false, true}) {
          assertThat(roundTrip(row, value, array, binary))
              .as("%s, binary: %s, seed: %d", array, binary, seed)
              .isEqualTo(value);
        }
      }
    }
  }

  private static ArrayValue array(PgType type, Random random) {
    int rows = random.nextInt(3);
    int columns = 1 + random.nextInt(3);
    var elements = new ArrayList<Value>();
    for (int i = 0; i < rows * columns; i++) {
      elements.add(random.nextInt(4) == 0 ? Value.Null.NULL : value(type, random));
    }
    return new ArrayValue(rows == 0 ? List.of() : List.of(rows, columns), elements);
  }

  private static Value roundTrip(Statement row, Value value, PgType type, boolean binary) {
    value.bind(row, 1);
    row.step();
    byte[] sent =
        Objects.requireNonNull(
            EncodedValues.value(out -> ValueWriter.write(out, row, 0, type, binary)));
    row.reset();
    return ValueReader.read(type, sent, 0, sent.length, binary);
  }

  /// Returns a random value of this type, in the form that [ValueReader] produces.
  private static Value value(PgType type, Random random) {
    return switch (type.wireFormat()) {
      case BOOL -> new Value.Int(random.nextInt(2));
      case INT2 -> new Value.Int((short) randomLong(random));
      case INT4 -> new Value.Int((int) randomLong(random));
      case INT8 -> new Value.Int(randomLong(random));
      case OID -> new Value.Int(randomLong(random) & 0xffff_ffffL);
      case FLOAT4 -> TextInput.real(Float.intBitsToFloat((int) randomLong(random)));
      case FLOAT8 -> TextInput.real(Double.longBitsToDouble(randomLong(random)));
      case NUMERIC ->
          Numerics.value(
              new BigDecimal(new BigInteger(random.nextInt(200), random), random.nextInt(40)));
      case TEXT -> Value.Text.of(text(random));
      case JSON, JSONB -> Value.Text.of("{\"a\" : [" + random.nextInt() + ", null]}");
      case BYTEA -> {
        byte[] bytes = new byte[random.nextInt(20)];
        random.nextBytes(bytes);
        yield new Value.Blob(bytes);
      }
      case TIMESTAMP, TIMESTAMPTZ ->
          Value.Text.of(
              Times.timestamp(
                  random.nextLong(-200_000_000_000_000_000L, 9_000_000_000_000_000_000L)));
      case DATE -> Value.Text.of(Times.date(random.nextInt(-2_000_000, 2_000_000_000)));
      case TIME -> Value.Text.of(time(random).withoutZone().toString());
      case TIMETZ -> Value.Text.of(time(random).toString());
      case INTERVAL ->
          Value.Text.of(
              new Interval(
                      (int) randomLong(random), (int) randomLong(random), randomLong(random) / 2)
                  .toString());
      case UUID -> Value.Text.of(new UUID(randomLong(random), randomLong(random)).toString());
      case INET -> {
        byte[] address = new byte[random.nextBoolean() ? 4 : 16];
        random.nextBytes(address);
        yield Value.Text.of(new InetValue(address, random.nextInt(33)).text(type));
      }
      case MACADDR -> {
        byte[] bytes = new byte[6];
        random.nextBytes(bytes);
        yield Value.Text.of(InetValue.formatMac(bytes));
      }
      case ARRAY, VECTOR -> throw new IllegalArgumentException(type.name());
    };
  }

  private static TimeOfDay time(Random random) {
    return new TimeOfDay(
        random.nextLong(TimeScanner.DAY_MICROS + 1), random.nextInt(-57_599, 57_600));
  }

  /// Returns a random number of any magnitude.
  private static long randomLong(Random random) {
    return random.nextLong() >> random.nextInt(64);
  }

  private static String text(Random random) {
    var text = new StringBuilder();
    for (int i = random.nextInt(20); i > 0; i--) {
      int limit = random.nextBoolean() ? 0x80 : Character.MAX_CODE_POINT + 1;
      int character = random.nextInt(1, limit);
      boolean isSurrogate = character >= 0xd800 && character < 0xe000;
      text.appendCodePoint(isSurrogate ? ',' : character);
    }
    return text.toString();
  }
}
