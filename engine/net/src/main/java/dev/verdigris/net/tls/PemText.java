package dev.verdigris.net.tls;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The blocks of a PEM file. Parsing tolerates byte-order marks, any line endings, indentation (as
/// in a YAML file) and other text around the blocks.
///
/// @param blocks in file order
record PemText(List<Block> blocks) {
  private static final Pattern BLOCK =
      Pattern.compile("(?s)-----BEGIN ([^\n]{1,100})-----\n.*?\n-----END \\1-----");

  /// @param type the label after BEGIN
  /// @param text the block, including its BEGIN and END lines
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
    return first == 0xfeff || first == 0xfffe // a UTF-16 byte-order mark
        ? new String(content, StandardCharsets.UTF_16)
        : new String(content, StandardCharsets.ISO_8859_1);
  }

  /// Returns the blocks whose type ends with `type`.
  List<Block> withTypeSuffix(String type) {
    return blocks.stream().filter(block -> block.type().endsWith(type)).toList();
  }

  /// Describes the file's contents, for an error message.
  String describe() {
    return blocks.isEmpty()
        ? "no PEM or DER data"
        : blocks.stream().map(Block::type).distinct().collect(Collectors.joining(", "));
  }
}
