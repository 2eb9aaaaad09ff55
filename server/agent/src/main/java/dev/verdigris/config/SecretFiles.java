package dev.verdigris.config;

import dev.verdigris.component.config.InvalidValueException;
import dev.verdigris.component.config.Key;
import dev.verdigris.component.config.Setting;
import dev.verdigris.component.config.Types;
import dev.verdigris.config.ConfigSchema.ResolvedKey;
import dev.verdigris.node.files.TextFile;
import dev.verdigris.node.files.TextFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Reads secrets from separate files, as systemd, Docker and Kubernetes provide them. Each secret
/// key has a variant with the suffix `-file` that specifies the file. The file contains the secret
/// on one line, or one secret per line if the key accepts a list.
final class SecretFiles {
  private static final int CHARS_MAX = 16 * 1024;

  private final Settings settings;
  private final List<Path> files = new ArrayList<>();

  SecretFiles(Settings settings) {
    this.settings = settings;
  }

  /// Sets each secret key to the contents of its file.
  ///
  /// @return the secret files that the configuration specifies
  List<Path> read() {
    for (ResolvedKey resolved : settings.keys()) {
      Key<?> secret = settings.schema().secretOf(resolved.key());
      if (secret != null) {
        read(new ResolvedKey(secret, resolved.name()), settings.get(resolved));
      }
    }
    return files;
  }

  private void read(ResolvedKey secret, Setting fileSetting) {
    Setting direct = settings.find(secret);
    if (direct != null && direct.isInFile() == fileSetting.isInFile()) {
      settings.reject(
          fileSetting,
          secret.path()
              + " is set twice, as "
              + direct.name()
              + " ("
              + direct.origin()
              + ") and as "
              + fileSetting.name()
              + " ("
              + fileSetting.origin()
              + "): remove one");
      return;
    }
    if (direct != null && fileSetting.isInFile()) {
      return; // A value from outside the configuration file takes precedence.
    }
    try {
      Path file = Types.PATH.read(fileSetting);
      files.add(file);
      boolean isList = secret.key().type().isList();
      String origin = file + ", specified by " + fileSetting.origin();
      List<Setting> lines =
          lines(file, isList).stream()
              .map(line -> new Setting(line, fileSetting.name(), origin, fileSetting.line()))
              .toList();
      settings.put(
          secret,
          isList
              ? new Setting(lines, fileSetting.name(), origin, fileSetting.line())
              : lines.getFirst());
    } catch (InvalidValueException _) {
      // ParsedValues reports every invalid path.
    } catch (TextFileException problem) {
      settings.reject(
          fileSetting,
          fileSetting.name()
              + " ("
              + fileSetting.origin()
              + ") specifies a secret file, but "
              + problem.getMessage());
    }
  }

  /// Returns the non-empty lines of a file, without surrounding whitespace.
  private static List<String> lines(Path file, boolean isList) throws TextFileException {
    String text = TextFile.readUtf8(file).strip();
    if (text.isEmpty()) {
      throw new TextFileException(file.toString(), 0, "is empty");
    }
    List<String> lines = text.lines().map(String::strip).filter(line -> !line.isEmpty()).toList();
    if (text.length() > CHARS_MAX || !isList && lines.size() > 1) {
      throw new TextFileException(
          file.toString(),
          0,
          "must contain only the secret, on one line of at most " + CHARS_MAX + " characters");
    }
    return lines;
  }
}
