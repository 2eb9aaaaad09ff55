package dev.verdigris.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.component.config.Key;
import dev.verdigris.component.config.Types;
import dev.verdigris.reference.GeneratedPage;
import dev.verdigris.reference.GeneratedPage.Row;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Generates `configuration.md` from the keys.
class ConfigurationPageTest {
  private static final List<Key<?>> KEYS = ConfigSchema.DEFAULT.keys();

  @Test
  void pageIsCurrent() throws IOException {
    var rows = new ArrayList<Row>();
    KEYS.forEach(key -> rows.add(row(key)));
    List<String> needRestart =
        KEYS.stream().filter(key -> !key.is(Key.Trait.RELOADABLE)).map(Key::path).toList();
    rows.add(new Row("restart", codes(needRestart) + "."));
    IgnoredCorrosionKeys.ALL.forEach(
        ignored -> rows.add(Row.of("ignored", codes(ignored.keys()), ignored.reason())));
    GeneratedPage.assertCurrent("configuration.md", rows);
  }

  @Test
  void noKeyIsListedAsIgnored() {
    assertThat(KEYS).noneMatch(key -> IgnoredCorrosionKeys.reason(key.path()).isPresent());
  }

  private static Row row(Key<?> key) {
    assertThat(key.description()).as("the description of %s", key.path()).isNotEmpty();
    // An alias without the wildcard only allows a table in place of an array of tables.
    List<String> aliases =
        key.aliases().stream()
            .filter(alias -> alias.contains("*") == key.path().contains("*"))
            .toList();
    String names =
        "`" + key.path() + "`" + (aliases.isEmpty() ? "" : " (or " + codes(aliases) + ")");
    return Row.of(key.path(), names, defaultOf(key), key.description());
  }

  private static String defaultOf(Key<?> key) {
    if (!key.defaultDescription().isEmpty()) {
      return key.defaultDescription();
    } else if (key.is(Key.Trait.REQUIRED)) {
      return "required";
    }
    String value = written(key.defaultValue());
    return value.isEmpty() ? "none" : "`" + value + "`";
  }

  private static String written(@Nullable Object value) {
    return switch (value) {
      case null -> "";
      case Duration duration -> String.valueOf(duration.toSeconds());
      case Enum<?> choice -> Types.written(choice);
      case InetSocketAddress address -> AddressText.of(address);
      case List<?> list ->
          list.stream()
              .map(each -> '"' + written(each) + '"')
              .collect(Collectors.joining(", ", "[", "]"));
      default -> value.toString();
    };
  }

  private static String codes(List<String> names) {
    return "`" + String.join("`, `", names) + "`";
  }
}
