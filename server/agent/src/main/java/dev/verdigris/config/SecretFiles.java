package dev.verdigris.config;

import dev.verdigris.component.config.InvalidValueException;
import dev.verdigris.component.config.Key;
import dev.verdigris.component.config.Setting;
import dev.verdigris.component.config.Types;
import dev.verdigris.config.ConfigSchema.Place;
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
    for (Place place : settings.places()) {
      Key<?> secret = settings.schema().secretOf(place.key());
      if (secret != null) {
        read(new Place(secret, place.name()), settings.get(place));
      }
    }
    return files;
  }

  private void read(Place secret, Setting named) {
    Setting given = settings.at(secret);
    if (given != null && given.isInFile() == named.isInFile()) {
      settings.refuse(
          named,
          secret.path()
              + " is set twice, as "
              + given.name()
              + " ("
              + given.origin()
              + ") and as "
              + named.name()
              + " ("
              + named.origin()
              + "): remove one");
      return;
    }
    if (given != null && named.isInFile()) {
      return; // A value from outside the configuration file takes precedence.
    }
    try {
      Path file = Types.PATH.read(named);
      files.add(file);
      boolean isList = secret.key().type().isList();
      String origin = file + ", specified by " + named.origin();
      List<Setting> lines =
          lines(file, isList).stream()
              .map(line -> new Setting(line, named.name(), origin, named.line()))
              .toList();
      settings.put(
          secret,
          isList ? new Setting(lines, named.name(), origin, named.line()) : lines.getFirst());
    } catch (InvalidValueException _) {
      // ParsedValues reports every invalid path.
    } catch (TextFileException problem) {
      settings.refuse(
          named,
          named.name()
              + " ("
              + named.origin()
              + ") specifies an unusable secret file: "
              + problem.getMessage());
    }
  }

  /// Returns the non-empty lines of a file, without surrounding whitespace.
  private static List<String> lines(Path file, boolean several) throws TextFileException {
    String text = TextFile.readUtf8(file).strip();
    if (text.isEmpty()) {
      throw new TextFileException(file.toString(), 0, "is empty");
    }
    List<String> lines = text.lines().map(String::strip).filter(line -> !line.isEmpty()).toList();
    if (text.length() > CHARS_MAX || !several && lines.size() > 1) {
      throw new TextFileException(
          file.toString(),
          0,
          "must contain only the secret, on one line of at most " + CHARS_MAX + " characters");
    }
    return lines;
  }
}
