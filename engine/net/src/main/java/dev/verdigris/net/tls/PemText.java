package dev.verdigris.net.tls;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The blocks of a PEM file as people save it: with the marks and line ends of any editor, indented
/// as it was in a YAML file, and with other text around them.
///
/// @param blocks in their order
record PemText(List<Block> blocks) {
  private static final Pattern BLOCK =
      Pattern.compile("(?s)-----BEGIN ([^\n]{1,100})-----\n.*?\n-----END \\1-----");

  /// @param type as it stands after BEGIN
  /// @param text with its first and last line
  record Block(String type, String text) {}

  PemText {
    blocks = List.copyOf(blocks);
  }

  static PemText of(byte[] content) {
    String text = decoded(content).lines().map(String::strip).collect(Collectors.joining("\n"));
    return new PemText(
        BLOCK
            .matcher(text)
            .results()
            .map(found -> new Block(found.group(1), found.group()))
            .toList());
  }

  private static String decoded(byte[] content) {
    int first = content.length < 2 ? 0 : (content[0] & 0xff) << 8 | content[1] & 0xff;
    return first == 0xfeff || first == 0xfffe // the order of the bytes of UTF-16
        ? new String(content, StandardCharsets.UTF_16)
        : new String(content, StandardCharsets.ISO_8859_1);
  }

  /// Those whose type ends so.
  List<Block> ending(String type) {
    return blocks.stream().filter(block -> block.type().endsWith(type)).toList();
  }

  /// What is there instead of what was looked for.
  String described() {
    return blocks.isEmpty()
        ? "nothing in PEM or DER"
        : blocks.stream().map(Block::type).distinct().collect(Collectors.joining(", "));
  }
}
