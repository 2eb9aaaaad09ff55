package dev.verdigris.postgres.functions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.postgres.sql.typesystem.CallSpec;
import dev.verdigris.postgres.sql.typesystem.Signature;
import dev.verdigris.postgres.sql.typesystem.SqlType;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Calls [CallSpec#SCALAR] directly, with stored values that the translator cannot foresee.
class TypedCallTest {
  private final Connection connection = Connection.openMemory();

  @BeforeEach
  void register() {
    Functions.register(connection);
  }

  @AfterEach
  void close() {
    connection.close();
  }

  @Test
  void integerOperandsMayBeStoredAsTextOrNull() {
    assertThat(evaluate(call("+", SqlType.INT8, "40, 2"))).isEqualTo("42");
    assertThat(evaluate(call("+", SqlType.INT8, "40, '2'"))).isEqualTo("42");
    assertThat(evaluate(call("+", SqlType.INT8, "40, NULL"))).isEqualTo("NULL");
    assertThatThrownBy(() -> evaluate(call("+", SqlType.INT8, "40, 'two'")))
        .hasMessageContaining("invalid input syntax");
  }

  @Test
  void integerResultMustFitItsType() {
    assertThat(evaluate(call("+", SqlType.INT4, "32767, 1"))).isEqualTo("32768");
    assertThatThrownBy(() -> evaluate(call("+", SqlType.INT2, "32767, 1")))
        .hasMessageContaining("smallint out of range");
    assertThatThrownBy(() -> evaluate(call("+", SqlType.INT4, "2147483647, 1")))
        .hasMessageContaining("integer out of range");
    assertThatThrownBy(() -> evaluate(call("+", SqlType.INT8, Long.MAX_VALUE + ", 1")))
        .hasMessageContaining("bigint out of range");
  }

  @Test
  void callsKeepTheirMeaningWhenTheyOutnumberTheRecentCalls() {
    var calls = new ArrayList<String>();
    for (SqlType type : List.of(SqlType.INT2, SqlType.INT4, SqlType.INT8)) {
      for (String operator : List.of("+", "-", "*", "/", "+")) {
        calls.add(call(operator, type, "12, 3"));
      }
    }
    for (int round = 0; round < 2; round++) {
      assertThat(evaluate("concat_ws(' ', " + String.join(", ", calls) + ")"))
          .isEqualTo("15 9 36 4 15 15 9 36 4 15 15 9 36 4 15");
    }
  }

  @Test
  void emptySpecificationIsRejected() {
    for (String spec : List.of("''", "NULL")) {
      assertThatThrownBy(() -> evaluate(CallSpec.SCALAR + "(" + spec + ")"))
          .hasMessageContaining("invalid function call");
    }
  }

  private static String call(String operator, SqlType type, String operands) {
    List<SqlType> types = List.of(type, type);
    int overload =
        TypedFunctions.catalog().overloads(operator).stream()
            .map(Signature::parameters)
            .toList()
            .indexOf(types);
    return "%s('%s', %s)"
        .formatted(CallSpec.SCALAR, new CallSpec(operator, overload, types, type, "UTC"), operands);
  }

  private String evaluate(String expression) {
    try (Statement row = connection.prepare("SELECT " + expression)) {
      row.step();
      return Objects.requireNonNullElse(row.columnText(0), "NULL");
    }
  }
}
