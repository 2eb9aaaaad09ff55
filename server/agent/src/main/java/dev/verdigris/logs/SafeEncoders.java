package dev.verdigris.logs;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.pattern.ClassicConverter;
import ch.qos.logback.classic.pattern.ThrowableProxyConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import dev.verdigris.text.Secrets;
import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;

/// The log encoders. Whatever a message or exception contains, it cannot start a line that looks
/// like another event, and secrets in URLs are redacted.
final class SafeEncoders {
  private SafeEncoders() {}

  /// Returns a JSON encoder that omits constant fields and those that repeat the message.
  static Encoder<ILoggingEvent> json(LoggerContext context) {
    var encoder =
        new JsonEncoder() {
          @Override
          public byte[] encode(ILoggingEvent event) {
            String line = new String(super.encode(event), StandardCharsets.UTF_8).stripTrailing();
            line = line.replace("\\/", "/"); // Logback escapes every slash, which would hide URLs.
            return (SafeText.oneLine(Secrets.redactUrls(line)) + "\n")
                .getBytes(StandardCharsets.UTF_8);
          }
        };
    encoder.setWithSequenceNumber(false);
    encoder.setWithNanoseconds(false);
    encoder.setWithContext(false);
    encoder.setWithMDC(false);
    encoder.setWithArguments(false);
    encoder.setContext(context);
    encoder.start();
    return encoder;
  }

  static Encoder<ILoggingEvent> text(boolean colors, LoggerContext context) {
    var layout = new PatternLayout();
    layout.setContext(context);
    layout.getInstanceConverterMap().put("safeMessage", Message::new);
    layout.getInstanceConverterMap().put("safeTrace", StackTrace::new);
    String level = colors ? "%highlight(%-5level)" : "%-5level";
    layout.setPattern(
        "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX, UTC} " + level + " %logger{0}: %safeMessage%n%safeTrace");
    layout.start();
    var encoder = new LayoutWrappingEncoder<ILoggingEvent>();
    encoder.setContext(context);
    encoder.setLayout(layout);
    encoder.start();
    return encoder;
  }

  private static final class Message extends ClassicConverter {
    @Override
    public String convert(ILoggingEvent event) {
      return SafeText.oneLine(Secrets.redactUrls(String.valueOf(event.getFormattedMessage())));
    }
  }

  /// Indents every line, so that only an event starts in the first column.
  private static final class StackTrace extends ThrowableProxyConverter {
    @Override
    public String convert(ILoggingEvent event) {
      return Secrets.redactUrls(super.convert(event))
          .lines()
          .map(line -> "  " + SafeText.oneLine(line.replace("\t", "  ")) + "\n")
          .collect(Collectors.joining());
    }
  }
}
