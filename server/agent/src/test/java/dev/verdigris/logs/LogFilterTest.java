package dev.verdigris.logs;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

class LogFilterTest {
  @AfterEach
  void reset() {
    Logging.set(LogFilter.DEFAULT);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "debug|DEBUG|{}",
        "WARN|WARN|{}",
        "2|WARN|{}",
        "''|INFO|{}",
        "off, info ,|INFO|{}",
        "http=debug|INFO|{dev.verdigris.http=DEBUG}",
        "warn,dev.verdigris.net.Listeners=5|WARN|{dev.verdigris.net.Listeners=TRACE}",
        "cluster|INFO|{verdigris.cluster=TRACE}",
        "verdigris=error|INFO|{dev.verdigris=ERROR, verdigris.cluster=ERROR}",
        "info,corro_agent=debug|INFO|{dev.verdigris=DEBUG, verdigris.cluster=DEBUG}",
        "corro_agent::api::public=off,foca=warn|INFO"
            + "|{dev.verdigris.http=OFF, verdigris.cluster=WARN}",
        "hyper::client=warn|INFO|{hyper.client=WARN}",
        "http=debug,http=error|INFO|{dev.verdigris.http=ERROR}",
      })
  void parsesCorrosionSyntaxAndMapsTargetsToLoggers(String text, String level, String levels) {
    LogFilter filter = LogFilter.parse(text);
    assertThat(filter.level()).hasToString(level);
    assertThat(new TreeMap<>(filter.levels())).hasToString(levels);
    assertThat(filter.invalid()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "inof|neither a level",
        "info.|neither a level",
        "http=loud|has an invalid level: it must be off",
        "=debug|neither a level",
        "a b=debug|neither a level nor TARGET=LEVEL",
        "corro_agent[sync{peer=1,id=2}]=debug|specifies a span",
      })
  void reportsInvalidDirectiveAndKeepsTheOthers(String directive, String reason) {
    LogFilter filter = LogFilter.parse("warn," + directive + ",live=debug");
    assertThat(filter.invalid())
        .singleElement()
        .asString()
        .startsWith('"' + directive + '"')
        .contains(reason);
    assertThat(filter.text()).isEqualTo("warn,live=debug");
  }

  @Test
  void limitsNumberOfDirectives() {
    LogFilter filter = LogFilter.parse(String.join(",", Collections.nCopies(102, "info")));
    assertThat(filter.invalid()).hasSize(2);
  }

  @Test
  void mostSpecificTargetWinsAndNewFilterResetsLevels() {
    Logger http = logger("dev.verdigris.http.Dispatcher");
    Logger store = logger("dev.verdigris.store.Store");
    Logger netty = logger("io.netty.channel.Channel");
    Logging.set(LogFilter.parse("debug,dev.verdigris=warn,http=trace"));
    assertThat(http.getEffectiveLevel()).hasToString("TRACE");
    assertThat(store.getEffectiveLevel()).hasToString("WARN");
    assertThat(netty.getEffectiveLevel()).hasToString("WARN");
    Logging.set(LogFilter.parse("error,io.netty=debug"));
    assertThat(http.getEffectiveLevel()).hasToString("ERROR");
    assertThat(store.getEffectiveLevel()).hasToString("ERROR");
    assertThat(netty.getEffectiveLevel()).hasToString("DEBUG");
  }

  private static Logger logger(String name) {
    return (Logger) LoggerFactory.getLogger(name);
  }

  @Test
  void agentTargetCoversTheNodeLibrary() {
    for (String target : List.of("agent", "dev.verdigris.agent", "corro_agent::api::peer")) {
      assertThat(LogFilter.parse(target + "=debug").levels())
          .containsEntry("dev.verdigris.agent", LogFilter.Level.DEBUG)
          .containsEntry("dev.verdigris.node", LogFilter.Level.DEBUG);
    }
  }
}
