package dev.verdigris.cli.kv;

import dev.verdigris.cli.sql.TerminalText;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.cli.support.CommandGroup;
import dev.verdigris.cli.support.ListColumn;
import dev.verdigris.discovery.admin.DeletedKeysRequest;
import dev.verdigris.discovery.definition.InvalidDefinitionException;
import dev.verdigris.node.files.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `kv` command.
@Command(
    name = "kv",
    description = "Read, write, recover, export and import the keys of the KV store.",
    subcommands = KvRecoverCommand.class)
public final class KvCommand extends CommandGroup {
  static final List<ListColumn<DeletedKeysRequest.Reply>> DELETED_COLUMNS =
      List.of(
          new ListColumn<>("deleted_at", each -> each.deletedAt().toString()),
          new ListColumn<>("key", DeletedKeysRequest.Reply::key));

  KvCommand() {}

  @Command(name = "get", description = "Print the value of a key, and a line break.")
  void get(
      @Parameters(paramLabel = "KEY", description = "The key.") String key,
      @Option(
              names = "--base64",
              description = "Print the value in Base64, as a binary value requires.")
          boolean isBase64) {
    byte[] value =
        table()
            .get(KvEntry.normalize(key))
            .orElseThrow(() -> new CommandFailedException("the key " + key + " does not exist"))
            .value();
    try {
      printLine(
          isBase64
              ? Base64.getEncoder().encodeToString(value)
              : StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(value)).toString());
    } catch (CharacterCodingException _) {
      throw new CommandFailedException("the value is not text in UTF-8; use --base64");
    }
  }

  @Command(name = "put", preprocessor = PutArguments.class, description = "Set the value of a key.")
  void put(
      @Parameters(index = "0", paramLabel = "KEY", description = "The key.") String key,
      @Parameters(
              index = "1",
              paramLabel = "VALUE",
              arity = "0..1",
              description =
                  "The value, @FILE for the content of a file, or - for standard input. A key that"
                      + " ends in / needs none.")
          @Nullable String given,
      @Option(names = "--base64", description = "Decode the value from Base64.") boolean isBase64,
      @Option(
              names = "--flags",
              paramLabel = "N",
              defaultValue = "0",
              description = "Unsigned integer to store with the value (default: 0).")
          String flags)
      throws IOException {
    if (given == null && !KvEntry.isFolder(key)) {
      throw usageError(
          "put",
          "The value is missing; only a key that ends in / needs none. If the value looks like an"
              + " option, put `--` in front of it");
    }
    String value = Objects.requireNonNullElse(given, "");
    byte[] bytes =
        value.equals("-") || value.startsWith("@")
            ? read(value)
            : value.getBytes(StandardCharsets.UTF_8);
    KvEntry entry;
    try {
      entry =
          new KvEntry(
              KvEntry.normalize(key),
              isBase64 ? ExportFormat.parseValue(new String(bytes, StandardCharsets.UTF_8)) : bytes,
              ExportFormat.parseFlags(flags));
    } catch (InvalidDefinitionException invalid) {
      throw new CommandFailedException(String.valueOf(invalid.getMessage()));
    }
    String problem = entry.problem();
    if (problem != null) {
      throw new CommandFailedException(problem);
    }
    table().put(List.of(entry));
    printLine("wrote " + entry.key());
  }

  @Command(name = "delete", description = "Delete a key, or all keys with a prefix.")
  void delete(
      @Parameters(paramLabel = "KEY", description = "The key, or the prefix.") String key,
      @Option(
              names = "--recurse",
              description = "Delete all keys that start with KEY. / selects every key.")
          boolean isPrefix) {
    String normalized = KvEntry.normalize(key);
    if ((isPrefix ? key : normalized)
        .isEmpty()) { // an unset shell variable must not select every key
      throw usageError("delete", "The key is empty; to delete every key, use --recurse /");
    }
    printLine(
        "deleted "
            + keys(isPrefix ? table().deletePrefix(normalized) : table().delete(normalized)));
  }

  @Command(
      name = "erase",
      description =
          "Erase the value of a deleted key on all nodes, so that `kv recover` cannot bring it"
              + " back.")
  void erase(@Parameters(paramLabel = "KEY", description = "The deleted key.") String key) {
    String normalized = KvEntry.normalize(key);
    if (normalized.isEmpty()) {
      throw usageError("erase", "The key is empty");
    }
    var _ = ask(new DeletedKeysRequest(DeletedKeysRequest.Action.ERASE, normalized, false, null));
    printLine(
        "erased "
            + TerminalText.visible(normalized)
            + " on this node; the others follow when they receive the request");
    printNotice(
        "verdigris: the value remains in earlier backups, and in the free space of each node's"
            + " database file until you run `verdigris db vacuum` there");
  }

  @Command(name = "list", description = "List keys.")
  void list(
      @Parameters(
              paramLabel = "PREFIX",
              arity = "0..1",
              defaultValue = "",
              description = "List only the keys that start with this.")
          String prefix,
      @Option(
              names = "--deleted",
              description =
                  "List the deleted keys that `kv recover` can bring back, with the time of each"
                      + " deletion.")
          boolean isDeleted) {
    String normalized = KvEntry.normalize(prefix);
    if (isDeleted) {
      printList(
          DELETED_COLUMNS,
          fetch(
              new DeletedKeysRequest(DeletedKeysRequest.Action.LIST, normalized, true, null),
              DeletedKeysRequest.Reply::fromJson),
          "this node has no record of such a deletion");
    } else {
      table().forEachKey(normalized, key -> printLine(TerminalText.visible(key)));
    }
  }

  @Command(
      name = "export",
      description = "Print keys with their values, in the JSON format of `consul kv export`.")
  void export(
      @Parameters(
              paramLabel = "PREFIX",
              arity = "0..1",
              defaultValue = "",
              description = "Export only the keys that start with this.")
          String prefix) {
    var hasBegun = new AtomicBoolean();
    table()
        .forEachEntry(
            KvEntry.normalize(prefix),
            each ->
                out()
                    .print((hasBegun.getAndSet(true) ? ",\n" : "[\n") + ExportFormat.format(each)));
    printLine(hasBegun.get() ? "\n]" : "[]");
  }

  @Command(
      name = "import",
      description = "Write the keys of an export, all or none. Other keys remain.")
  void importFile(
      @Parameters(paramLabel = "FILE", description = "The export, or - for standard input.")
          String file,
      @Option(
              names = "--prefix",
              paramLabel = "PATH",
              defaultValue = "",
              description = "Import the keys below this path.")
          String path)
      throws IOException {
    String name = file.equals("-") ? "standard input" : file;
    List<KvEntry> entries;
    try {
      entries =
          ExportFormat.parse(
              TextFile.decode(read(file), name),
              KvEntry.normalize(path.endsWith("/") ? path : path + "/"));
    } catch (InvalidDefinitionException invalid) {
      throw new CommandFailedException(
          name + ": " + invalid.getMessage() + "; nothing was imported");
    }
    if (!entries.isEmpty()) {
      table().put(entries);
    }
    printLine("imported " + keys(entries.size()));
  }

  /// @param source `-`, or a file with an optional `@`
  private static byte[] read(String source) throws IOException {
    if (source.equals("-")) {
      return readAll(System.in);
    }
    try (InputStream in = Files.newInputStream(Path.of(source.replaceFirst("^@", "")))) {
      return readAll(in);
    }
  }

  private static byte[] readAll(InputStream in) throws IOException {
    byte[] bytes = in.readNBytes(TextFile.BYTES_MAX + 1);
    if (bytes.length > TextFile.BYTES_MAX) {
      throw new CommandFailedException(
          "the input is larger than " + (TextFile.BYTES_MAX >> 20) + " MiB");
    }
    return bytes;
  }

  static String keys(long count) {
    return count + (count == 1 ? " key" : " keys");
  }

  private KvTable table() {
    return new KvTable(target().api());
  }
}
