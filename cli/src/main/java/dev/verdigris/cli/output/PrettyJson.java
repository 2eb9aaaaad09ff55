package dev.verdigris.cli.output;

import dev.verdigris.json.JsonTrees;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.PrettyPrinter;
import tools.jackson.core.util.DefaultIndenter;
import tools.jackson.core.util.DefaultPrettyPrinter;
import tools.jackson.core.util.Separators;

/// Formats JSON indented by two spaces, with one value per line. Object fields keep their order.
public final class PrettyJson {

  private PrettyJson() {}

  /// Returns `value` as indented JSON.
  ///
  /// @param value a map, list, string, number, boolean or null
  public static String of(@Nullable Object value) {
    return JsonTrees.toText(value, new Indented());
  }

  /// Returns the indented text that `content` writes.
  public static String generate(Consumer<JsonGenerator> content) {
    return JsonTrees.generate(new Indented(), content);
  }

  private static final class Indented extends ObjectWriteContext.Base {
    @Override
    public boolean hasPrettyPrinter() {
      return true;
    }

    @Override
    public PrettyPrinter getPrettyPrinter() {
      var indenter = new DefaultIndenter("  ", "\n");
      return new DefaultPrettyPrinter(
              Separators.createDefaultInstance()
                  .withObjectNameValueSpacing(Separators.Spacing.AFTER)
                  .withObjectEmptySeparator("")
                  .withArrayEmptySeparator(""))
          .withObjectIndenter(indenter)
          .withArrayIndenter(indenter);
    }
  }
}
